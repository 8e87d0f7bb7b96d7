import { escapeControls } from './log-text.ts'

/** `{topic="orders",partition="0"}`, or nothing. */
export function labelText(names: readonly string[], values: readonly string[]): string {
  let text = ''
  for (const [index, value] of values.entries()) {
    if (value === '') continue
    text += `${text === '' ? '{' : ','}${names[index]}="${escapeLabel(value)}"`
  }
  return text === '' ? '' : `${text}}`
}

/** The format allows control characters, but clients choose group ids and people read /metrics with curl. */
function escapeLabel(raw: string): string {
  const value = escapeControls(raw)
  if (!/[\\"\n]/.test(value)) return value
  return value.replaceAll('\\', '\\\\').replaceAll('"', '\\"').replaceAll('\n', '\\n')
}

/** The value of a sample. */
export function numberText(value: number): string {
  if (value === Infinity) return '+Inf'
  return value === -Infinity ? '-Inf' : String(value)
}
