import { type KeyDescription, listenerOnlyKeys } from '@samsa/broker'

const SECOND_MS = 1000
const durations = [
  [86_400 * SECOND_MS, 'day'],
  [3600 * SECOND_MS, 'hour'],
  [60 * SECOND_MS, 'minute'],
  [SECOND_MS, 'second'],
] as const
const sizes = [
  [2 ** 30, 'GiB'],
  [2 ** 20, 'MiB'],
  [2 ** 10, 'KiB'],
] as const
const unbounded: readonly string[] = ['9223372036854775807', '2147483647']
const COLUMNS = 96

/** A readable suffix such as ` (7 days)` for milliseconds or ` (1 GiB)` for bytes; empty if it would add nothing. */
function readableSuffix(name: string, text: string): string {
  if (unbounded.includes(text)) return ' (unlimited)'
  const number = Number(text)
  if (!(number > 0)) return ''
  if (name.endsWith('.ms')) {
    const unit = durations.find(([ms]) => number % ms === 0)
    if (unit === undefined) return ''
    const count = number / unit[0]
    return ` (${count} ${unit[1]}${count === 1 ? '' : 's'})`
  }
  const size = name.endsWith('.bytes') ? sizes.find(([bytes]) => number % bytes === 0) : undefined
  return size === undefined ? '' : ` (${number / size[0]} ${size[1]})`
}

function defaultText({ name, defaultText: text, isRequired }: KeyDescription): string {
  if (isRequired) return 'none (required)'
  if (text === null) return 'none'
  return text === '' ? 'empty' : `${text}${readableSuffix(name, text)}`
}

const options = {
  topic: '--topic NAME',
  group: '--group NAME',
  'client metrics': '--client-metrics NAME',
  broker: '--broker ID',
} as const

/** Describes when a change to a config key takes effect, and which command changes it. */
function changeText({ name, scope, update, isStatic, isUsed }: KeyDescription): string {
  if (update === 'read-only') return 'requires a restart'
  const when = isUsed ? 'immediate' : 'dynamic'
  const prefix = listenerOnlyKeys.includes(name) ? 'listener.name.NAME.' : ''
  const how = `${when}: samsa config alter ${options[scope]} ${prefix}${name}=VALUE`
  if (scope !== 'broker') return how
  const all = update === 'per-broker' ? '' : ', or --broker-defaults for all brokers'
  return `${how}${all}${isStatic ? '' : '; cannot be set in server.properties'}`
}

/** Wraps `text` for a terminal and indents each line by two spaces. */
function wrapIndented(text: string): string {
  const lines = ['']
  for (const word of text.split(' ')) {
    const line = lines.at(-1) ?? ''
    if (line !== '' && line.length + word.length >= COLUMNS) lines.push(word)
    else lines[lines.length - 1] = line === '' ? word : `${line} ${word}`
  }
  return lines.map((line) => `  ${line}\n`).join('')
}

/** Formats the full description of a config key. */
export function keyText(key: KeyDescription): string {
  const { name, scope, meaning, type, validValues, behind, isUsed } = key
  const rows: [string, string][] = [
    ['type', type],
    ['default', defaultText(key)],
    ['values', validValues],
    ['update', changeText(key)],
    ['in use', isUsed ? 'yes' : 'no: accepted, but has no effect in Samsa'],
  ]
  if (behind.length > 0) rows.splice(2, 0, ['fallback', `the broker's ${behind.join(', then ')}`])
  const lines = rows.map(([title, text]) => `  ${title.padEnd(8)} ${text}\n`)
  return `${name} (${scope} config)\n${wrapIndented(meaning)}\n${lines.join('')}`
}
