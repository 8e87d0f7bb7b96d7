import {
  type BatchTools,
  kRaftVersionRecord,
  snapshotFooterRecord,
  snapshotHeaderRecord,
} from '@samsa/protocol'
import { buildControlRecordBatch, buildRecordBatch } from '../record/batch-codec.ts'
import type { ControlRecord } from '../record/control-record.ts'
import type { MetadataRecord } from '../record/metadata-record.ts'
import type { SnapshotStream } from './snapshot.ts'

/** Records per snapshot batch: about 60 KB of partition records, or 1 ms of work. */
const BATCH_RECORDS_MAX = 1024

/** Builds a complete `.checkpoint` file in memory. */
export function buildSnapshot(
  tools: BatchTools,
  snapshot: SnapshotStream,
  nowMs: number,
): Uint8Array {
  return Buffer.concat([...snapshotBatches(tools, snapshot, nowMs)])
}

/**
 * Yields the batches of a `.checkpoint` file. Offsets start at 0 within the file. Every batch has the snapshot's
 * epoch and the given timestamp.
 */
export function* snapshotBatches(
  tools: BatchTools,
  snapshot: SnapshotStream,
  nowMs: number,
): Generator<Uint8Array, void, void> {
  let baseOffset = 0
  const position = () => ({ baseOffset, leaderEpoch: snapshot.id.epoch, nowMs })

  const head = headOf(snapshot)
  yield buildControlRecordBatch(tools, position(), head)
  baseOffset += head.length
  for (const part of partsOf(snapshot.records)) {
    yield buildRecordBatch(tools, position(), part)
    baseOffset += part.length
  }
  const footer: ControlRecord = { kind: 'snapshotFooter', message: snapshotFooterRecord() }
  yield buildControlRecordBatch(tools, position(), [footer])
}

function* partsOf(records: Iterable<MetadataRecord>): Generator<readonly MetadataRecord[]> {
  let part: MetadataRecord[] = []
  for (const record of records) {
    part.push(record)
    if (part.length < BATCH_RECORDS_MAX) continue
    yield part
    part = []
  }
  if (part.length > 0) yield part
}

function headOf(snapshot: SnapshotStream): ControlRecord[] {
  const header: ControlRecord = {
    kind: 'snapshotHeader',
    message: snapshotHeaderRecord({
      lastContainedLogTimestamp: snapshot.lastContainedLogTimestampMs,
    }),
  }
  if (snapshot.kraftVersion === 0 || snapshot.voters === null) return [header]
  return [
    header,
    {
      kind: 'kraftVersion',
      message: kRaftVersionRecord({ kRaftVersion: snapshot.kraftVersion }),
    },
    { kind: 'voters', message: snapshot.voters },
  ]
}
