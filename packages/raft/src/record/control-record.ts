import {
  CONTROL_KRAFT_VERSION,
  CONTROL_KRAFT_VOTERS,
  CONTROL_LEADER_CHANGE,
  CONTROL_SNAPSHOT_FOOTER,
  CONTROL_SNAPSHOT_HEADER,
  controlKey,
  controlTypeOf,
  type KRaftVersionRecord,
  kRaftVersionRecordSchema,
  type LeaderChangeMessage,
  leaderChangeMessageSchema,
  type MessageCodec,
  Reader,
  type SnapshotFooterRecord,
  snapshotFooterRecordSchema,
  type SnapshotHeaderRecord,
  snapshotHeaderRecordSchema,
  type VotersRecord,
  votersRecordSchema,
  type Writer,
} from '@samsa/protocol'
import { wrapUnsupportedVersion } from './metadata-record.ts'
import { MetadataRecordError } from '../errors.ts'

/** The control records of the metadata log and its snapshots. Each message contains its own version. */
export type ControlRecord =
  | { readonly kind: 'leaderChange'; readonly message: LeaderChangeMessage }
  | { readonly kind: 'snapshotHeader'; readonly message: SnapshotHeaderRecord }
  | { readonly kind: 'snapshotFooter'; readonly message: SnapshotFooterRecord }
  | { readonly kind: 'kraftVersion'; readonly message: KRaftVersionRecord }
  | { readonly kind: 'voters'; readonly message: VotersRecord }

type AnyCodec = MessageCodec<unknown>

interface Kind {
  readonly type: number
  readonly codec: AnyCodec
}

const kinds: Readonly<Record<ControlRecord['kind'], Kind>> = {
  leaderChange: {
    type: CONTROL_LEADER_CHANGE,
    codec: leaderChangeMessageSchema.codec as AnyCodec,
  },
  snapshotHeader: {
    type: CONTROL_SNAPSHOT_HEADER,
    codec: snapshotHeaderRecordSchema.codec as AnyCodec,
  },
  snapshotFooter: {
    type: CONTROL_SNAPSHOT_FOOTER,
    codec: snapshotFooterRecordSchema.codec as AnyCodec,
  },
  kraftVersion: { type: CONTROL_KRAFT_VERSION, codec: kRaftVersionRecordSchema.codec as AnyCodec },
  voters: { type: CONTROL_KRAFT_VOTERS, codec: votersRecordSchema.codec as AnyCodec },
}

export function controlRecordKey(record: ControlRecord): Uint8Array {
  return controlKey(kinds[record.kind].type)
}

/** Encodes the message without a frame, in the version given by its `version` field. */
export function encodeControlRecord(writer: Writer, record: ControlRecord): void {
  kinds[record.kind].codec.encode(writer, record.message, record.message.version)
}

/** Throws `MetadataRecordError` for an unknown control record type or version, and `DecodeError` for malformed data. */
export function decodeControlRecord(key: Uint8Array | null, value: Uint8Array): ControlRecord {
  const type = controlTypeOf(key)
  const known = Object.entries(kinds).find(([, kind]) => kind.type === type)
  if (known === undefined) throw new MetadataRecordError(`unknown control record type ${type}`)
  const [kind, { codec }] = known
  const version = new Reader(value).int16()
  try {
    return { kind, message: codec.decode(new Reader(value), version) } as ControlRecord
  } catch (error) {
    throw wrapUnsupportedVersion(error)
  }
}
