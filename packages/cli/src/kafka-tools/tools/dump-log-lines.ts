/** Formats the items of a dump as kafka-dump-log prints them. */
import { type DumpItem, jsonText } from '@samsa/log/inspect'
import { formatDouble } from '../java-text.ts'

type Fields = DumpItem['fields']
type Value = Fields[string]

/** Java prints these fields as an `OptionalLong`. */
const OPTIONAL_FIELDS = ['deleteHorizonMs', 'currentTxnFirstOffset']
const RECORD_FIELDS = /^(offset|CreateTime|LogAppendTime|keySize|valueSize|sequence|headerKeys)$/
const MARKER_FIELDS = /^(endTxnMarker|coordinatorEpoch|controlType|LeaderChange)$/

export interface RecordStyle {
  readonly hasMetadata: boolean
  readonly hasContent: boolean
  /** Whether the records are those of a coordinator, whose tombstones are printed as `<DELETE>`. */
  readonly marksDeletes: boolean
}

function formatValue(value: Value): string {
  if (typeof value === 'string') return value
  const text = jsonText(value)
  if (!text.startsWith('{"type":"CLIENT_QUOTA_RECORD"')) return text
  // A quota is the only stored double, which Java prints as 10.0 or 1.0E7.
  return text.replace(/(?<="value":)[-+.\de]+(?=,"remove":)/, (it) => formatDouble(Number(it)))
}

/** Formats a batch, or an entry of an index or a producer snapshot. */
export function formatFields(fields: Fields): string {
  const pairs = Object.entries(fields).map(([name, value]) => {
    if (name === 'headerKeys') return `${name}: [${(value as readonly string[]).join(',')}]`
    if (!OPTIONAL_FIELDS.includes(name)) return `${name}: ${formatValue(value)}`
    return `${name}: OptionalLong${value === null ? '.empty' : `[${formatValue(value)}]`}`
  })
  return pairs.join(' ')
}

/** Returns an empty string if the style leaves nothing of the record. */
export function formatRecord(fields: Fields, style: RecordStyle): string {
  const entries = Object.entries(fields)
  const parts = entries.flatMap(([name, value]): string | string[] => {
    const [, part, base64] = /^(key|payload)(Base64)?$/.exec(name) ?? []
    if (part === undefined) {
      if (!style.hasMetadata) return []
      const hasColon = RECORD_FIELDS.test(name) || MARKER_FIELDS.test(name)
      return hasColon ? formatFields({ [name]: value }) : `${name} ${formatValue(value)}`
    }
    if (!style.hasContent) return []
    if (value === null) return part === 'payload' && style.marksDeletes ? 'payload: <DELETE>' : []
    const text = formatValue(value)
    return `${part}: ${base64 === undefined ? text : Buffer.from(text, 'base64').toString()}`
  })
  return parts.length === 0 ? '' : `| ${parts.join(' ')}`
}
