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

/** ` (7 days)` behind a number of ms, ` (1 GiB)` behind one of bytes; '' where that says no more. */
function readable(name: string, text: string): string {
  if (unbounded.includes(text)) return ' (no bound)'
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
  if (isRequired) return 'none, it has to be set'
  if (text === null) return 'none'
  return text === '' ? 'empty' : `${text}${readable(name, text)}`
}

const options = {
  topic: '--topic NAME',
  group: '--group NAME',
  'client metrics': '--client-metrics NAME',
  broker: '--broker ID',
} as const

/** When a change counts, and how it is made. */
function changeText({ name, scope, update, isStatic, isUsed }: KeyDescription): string {
  if (update === 'read-only') return 'at the next start'
  const when = isUsed ? 'at once' : 'while the node runs'
  const prefix = listenerOnlyKeys.includes(name) ? 'listener.name.NAME.' : ''
  const how = `${when}: samsa config alter ${options[scope]} ${prefix}${name}=VALUE`
  if (scope !== 'broker') return how
  const all = update === 'per-broker' ? '' : ', or --broker-defaults for all'
  return `${how}${all}${isStatic ? '' : ', and in no file'}`
}

/** `text` in lines that a terminal does not have to break, each two columns in. */
function wrapped(text: string): string {
  const lines = ['']
  for (const word of text.split(' ')) {
    const line = lines.at(-1) ?? ''
    if (line !== '' && line.length + word.length >= COLUMNS) lines.push(word)
    else lines[lines.length - 1] = line === '' ? word : `${line} ${word}`
  }
  return lines.map((line) => `  ${line}\n`).join('')
}

/** Everything about a key, for people. */
export function keyText(key: KeyDescription): string {
  const { name, scope, meaning, type, validValues, behind, isUsed } = key
  const whose = scope === 'client metrics' ? scope : `${scope}s`
  const rows: [string, string][] = [
    ['type', type],
    ['default', defaultText(key)],
    ['takes', validValues],
    ['changes', changeText(key)],
    ['in use', isUsed ? 'yes' : 'no: accepted, and without effect here'],
  ]
  if (behind.length > 0) rows.splice(2, 0, ['not set', `${behind.join(', else ')} of the broker`])
  const lines = rows.map(([title, text]) => `  ${title.padEnd(8)} ${text}\n`)
  return `${name}, of ${whose}\n${wrapped(meaning)}\n${lines.join('')}`
}
