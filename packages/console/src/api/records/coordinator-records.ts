/** Decodes the records of the coordinators' internal topics, such as `__consumer_offsets`. */
import { toBuffer } from '@samsa/base'
import {
  CONSUMER_OFFSETS,
  groupCoordinatorKeySchemas,
  groupRecords,
  SHARE_GROUP_STATE,
  shareKeySchemas,
  shareRecords,
  TRANSACTION_STATE,
  transactionKeySchemas,
  transactionRecords,
} from '@samsa/protocol'

export interface CoordinatorFormat {
  readonly keys: readonly ({ readonly name: string } | undefined)[]
  decodeKey(bytes: Uint8Array): { readonly type: number; readonly message: object } | null
  decodeValue(type: number, bytes: Uint8Array): { readonly message: object }
}

export const coordinatorFormats: ReadonlyMap<string, CoordinatorFormat> = new Map<
  string,
  CoordinatorFormat
>([
  [CONSUMER_OFFSETS, { ...groupRecords, keys: groupCoordinatorKeySchemas }],
  [TRANSACTION_STATE, { ...transactionRecords, keys: transactionKeySchemas }],
  [SHARE_GROUP_STATE, { ...shareRecords, keys: shareKeySchemas }],
])

/** Returns the JSON of the value if there is one, and otherwise that of the key. Throws if the bytes are invalid. */
export function decodeCoordinatorRecord(
  format: CoordinatorFormat,
  keyBytes: Uint8Array | null,
  valueBytes: Uint8Array | undefined,
): string {
  const key = keyBytes && format.decodeKey(keyBytes)
  if (key === null) throw new Error('The key has no known record type.')
  if (valueBytes !== undefined) return formatJson(format.decodeValue(key.type, valueBytes).message)
  return formatJson({ ...key.message, type: format.keys[key.type]!.name.replace(/Key$/, '') })
}

function formatJson(value: unknown): string {
  if (typeof value === 'bigint') return String(value)
  if (typeof value !== 'object' || value === null) return JSON.stringify(value)
  if (value instanceof Uint8Array) return `"${toBuffer(value).toString('base64')}"`
  if (Array.isArray(value)) return `[${value.map(formatJson).join(',')}]`
  const members = Object.entries(value).filter(([, member]) => member !== undefined)
  return `{${members.map(([name, member]) => `"${name}":${formatJson(member)}`).join(',')}}`
}
