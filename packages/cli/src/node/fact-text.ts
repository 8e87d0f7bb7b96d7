import { escapeControls } from '@samsa/base'
import { type DumpItem, jsonText } from '@samsa/log/inspect'

type Value = DumpItem['fields'][string]

/** Formats all non-null fields as `name: value`, as kafka-dump-log does. Records are prefixed with `|`. */
export function factText({ kind, fields }: DumpItem): string {
  const mark = kind === 'record' ? '| ' : ''
  const parts: string[] = []
  for (const [name, value] of Object.entries(fields)) {
    if (value !== null) parts.push(`${name}: ${valueText(value)}`)
  }
  return `${mark}${parts.join(' ')}\n`
}

function valueText(value: Value): string {
  if (typeof value === 'string') return printable(value)
  if (!Array.isArray(value)) return typeof value === 'object' ? jsonText(value) : String(value)
  return `[${value.map(valueText).join(',')}]`
}

/** Escapes record contents, so that they cannot control the terminal or start a new line. */
function printable(text: string): string {
  return escapeControls(
    text.replaceAll(/\p{Cc}/gu, (control) => JSON.stringify(control).slice(1, -1)),
  )
}

export function jsonLine(value: Value): string {
  return `${jsonText(value)}\n`
}
