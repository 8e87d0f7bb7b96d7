import type { VotersRecord } from '@samsa/protocol'
import type { MetadataRecord } from '../record/metadata-record.ts'
import type { SnapshotId } from './snapshot-id.ts'

/** A snapshot's id and the content of its control records. */
export interface SnapshotHead {
  readonly id: SnapshotId
  /** Append time of the last batch that the snapshot covers, in milliseconds since the Unix epoch. */
  readonly lastContainedLogTimestampMs: number
  /** `kraft.version` as of the snapshot; 0 if it has no such control record. */
  readonly kraftVersion: number
  /** The voters as of the snapshot (KIP-853); null for a static quorum. */
  readonly voters: VotersRecord | null
}

/** A snapshot whose records are generated or read lazily. */
export interface SnapshotStream extends SnapshotHead {
  readonly records: Iterable<MetadataRecord>
}

/** A snapshot whose records are all in memory. */
export interface Snapshot extends SnapshotHead {
  readonly records: readonly MetadataRecord[]
}
