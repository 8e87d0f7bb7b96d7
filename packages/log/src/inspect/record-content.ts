import {
  type AnyRecordSchema,
  CONTROL_ABORT,
  CONTROL_COMMIT,
  CONTROL_KRAFT_VERSION,
  CONTROL_KRAFT_VOTERS,
  CONTROL_LEADER_CHANGE,
  CONTROL_SNAPSHOT_FOOTER,
  CONTROL_SNAPSHOT_HEADER,
  controlTypeOf,
  coordinatorEpochOf,
  decodeMetadataRecord,
  groupCoordinatorKeySchemas,
  groupCoordinatorValueSchemas,
  groupRecords,
  kRaftVersionRecordSchema,
  leaderChangeMessageSchema,
  metadataRecordSchemas,
  Reader,
  type RecordCursor,
  shareKeySchemas,
  shareRecords,
  shareValueSchemas,
  snapshotFooterRecordSchema,
  snapshotHeaderRecordSchema,
  transactionKeySchemas,
  transactionRecords,
  transactionValueSchemas,
  votersRecordSchema,
} from '@samsa/protocol'
import type { Json, JsonObject } from '@samsa/protocol/schema'
import type { DumpItem } from './dump-item.ts'
import { decodeGroupMembers } from './group-members.ts'
import { messageJson } from './message-json.ts'
import { formatRemoteLogRecord } from './remote-log-text.ts'
import { withoutSecrets } from './secrets.ts'

/** The kind of records in a log, which determines how their keys and values are decoded. */
export type LogContent = 'data' | 'metadata' | 'groups' | 'transactions' | 'shares' | 'remote'

const topics: ReadonlyMap<string, LogContent> = new Map([
  ['__cluster_metadata', 'metadata'],
  ['__consumer_offsets', 'groups'],
  ['__transaction_state', 'transactions'],
  ['__share_group_state', 'shares'],
  ['__remote_log_metadata', 'remote'],
])

export function contentOfTopic(topic: string): LogContent {
  return topics.get(topic) ?? 'data'
}

type Fields = DumpItem['fields']

/** Decodes a record's key and value according to the kind of log. Throws `DecodeError`. */
export function recordContent(cursor: RecordCursor, isControl: boolean, of: LogContent): Fields {
  const { key, value } = cursor
  if (isControl) return controlContent(key, value)
  if (of === 'metadata') return value === null ? {} : { payload: metadataContent(value) }
  if (of === 'remote') return value === null ? {} : { payload: formatRemoteLogRecord(value) }
  if (of === 'data' || key === null) return { ...asText('key', key), ...asText('payload', value) }
  return coordinatorContent(coordinators[of], key, value)
}

/** Returns valid UTF-8 as text, and other bytes as base64 in a field with the suffix `Base64`. */
function asText(name: string, bytes: Uint8Array | null): Fields {
  if (bytes === null) return { [name]: null }
  try {
    return { [name]: utf8.decode(bytes) }
  } catch {
    return { [`${name}Base64`]: Buffer.from(bytes).toString('base64') }
  }
}

const utf8 = new TextDecoder('utf-8', { fatal: true, ignoreBOM: true })

function metadataContent(value: Uint8Array): Json {
  const { type, version, message } = decodeMetadataRecord(value)
  const { name } = metadataRecordSchemas[type]!
  const data = withoutSecrets(name, messageJson(name, message, version) as JsonObject)
  return { type: upperSnake(name), version, data }
}

/** Converts `TopicRecord` to `TOPIC_RECORD`. */
function upperSnake(name: string): string {
  return name.replaceAll(/(?<=[a-z])(?=[A-Z])/g, '_').toUpperCase()
}

interface StoredMessage {
  readonly type: number
  readonly version: number
  readonly message: object
}

/** Decoders for the keys and values of one coordinator's topic, and their schemas by record type. */
interface Coordinator {
  readonly keys: Schemas
  readonly values: Schemas
  decodeKey(bytes: Uint8Array): StoredMessage | null
  decodeValue(type: number, bytes: Uint8Array): StoredMessage
}

type Schemas = readonly (AnyRecordSchema | undefined)[]

const coordinators: Readonly<Record<'groups' | 'transactions' | 'shares', Coordinator>> = {
  groups: {
    ...groupRecords,
    keys: groupCoordinatorKeySchemas,
    values: groupCoordinatorValueSchemas,
  },
  transactions: {
    ...transactionRecords,
    keys: transactionKeySchemas,
    values: transactionValueSchemas,
  },
  shares: { ...shareRecords, keys: shareKeySchemas, values: shareValueSchemas },
}

/**
 * Decodes a coordinator record for a dump. Its type and version are given as strings, as kafka-dump-log prints
 * them.
 */
function coordinatorContent(
  coordinator: Coordinator,
  keyBytes: Uint8Array,
  valueBytes: Uint8Array | null,
): Fields {
  const key = coordinator.decodeKey(keyBytes)
  if (key === null) return { ...asText('key', keyBytes), ...asText('payload', valueBytes) }
  const { type } = key
  const keyData = messageJson(coordinator.keys[type]!.name, key.message, key.version)
  const keyJson = { type: String(type), data: keyData }
  if (valueBytes === null) return { key: keyJson, payload: null }
  const { version, message } = coordinator.decodeValue(type, valueBytes)
  const { name } = coordinator.values[type]!
  const json = messageJson(name, message, version)
  const data = name === 'GroupMetadataValue' ? decodeGroupMembers(json as JsonObject) : json
  return { key: keyJson, payload: { version: String(version), data } }
}

/** KRaft control records, with the names that kafka-dump-log prints. */
const quorumControls: ReadonlyMap<number, readonly [name: string, schema: AnyRecordSchema]> =
  new Map<number, readonly [string, AnyRecordSchema]>([
    [CONTROL_LEADER_CHANGE, ['LeaderChange', leaderChangeMessageSchema as AnyRecordSchema]],
    [CONTROL_SNAPSHOT_HEADER, ['SnapshotHeader', snapshotHeaderRecordSchema as AnyRecordSchema]],
    [CONTROL_SNAPSHOT_FOOTER, ['SnapshotFooter', snapshotFooterRecordSchema as AnyRecordSchema]],
    [CONTROL_KRAFT_VERSION, ['KRaftVersion', kRaftVersionRecordSchema as AnyRecordSchema]],
    [CONTROL_KRAFT_VOTERS, ['KRaftVoters', votersRecordSchema as AnyRecordSchema]],
  ])

function controlContent(key: Uint8Array | null, value: Uint8Array | null): Fields {
  const type = controlTypeOf(key)
  if (type === CONTROL_ABORT || type === CONTROL_COMMIT) {
    return {
      endTxnMarker: type === CONTROL_ABORT ? 'ABORT' : 'COMMIT',
      coordinatorEpoch: coordinatorEpochOf(value) ?? null,
    }
  }
  const known = quorumControls.get(type ?? -1)
  if (known === undefined || value === null) return { controlType: type ?? null }
  const [name, schema] = known
  const version = new Reader(value).int16()
  const message = schema.codec.decode(new Reader(value), version)
  return { [name]: messageJson(schema.name, message, version) }
}
