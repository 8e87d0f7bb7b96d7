import { offset, type Offset, type ProducerId } from '@samsa/base'
import { type BatchView, RECORD_BATCH_OVERHEAD } from '@samsa/protocol'
import { LogRestoreConflictError } from '../errors.ts'
import type { OffsetRange } from '../manifest/offset-range.ts'
import type { LogCore } from '../partition/log-core.ts'
import { makeReadable } from '../partition/segment-readiness.ts'
import { isIn } from '../partition/tracked-gap.ts'
import { PRODUCER_BATCHES_MAX } from '../producer/producer-entry.ts'
import { ProducerState } from '../producer/producer-state.ts'
import { positionOf } from '../segment/locate.ts'
import { replayProducers } from './replay-producers.ts'

/**
 * Rejects with `LogRestoreConflictError` if a batch that was missing at the previous start is back, and its producer
 * has appended it again. The append cannot prevent that: without the lost sequences, a retry looks like a new batch.
 * A retry has the original's epoch and sequence, or, after OUT_OF_ORDER_SEQUENCE_NUMBER, its records in a later epoch.
 * Call before `trackGaps` replaces the manifest's gaps. Also rejects with `DiskError`.
 */
export async function checkRestored(core: LogCore): Promise<void> {
  const { config, environment, logEndOffset, logStartOffset, segments } = core
  // Single segments of a compacted log cannot be restored, and its manifest does not list the missing parts of a gap.
  const missing = config.isCompacted ? [] : core.gaps.flatMap((gap) => gap.missing)
  const scan = new RetryScan(missing)
  for (const { from, to } of missing) {
    scan.endOffset = offset(Math.max(from, logStartOffset))
    await replayProducers(environment, segments, config, scan, offset(to))
    if (scan.recent.size === 0) continue
    await replayProducers(environment, segments, config, scan, logEndOffset)
    break
  }
  for (const [original, retry] of scan.suspects) {
    const isRetry =
      original.producerEpoch === retry.producerEpoch ||
      (await readRecords(core, original)).equals(await readRecords(core, retry))
    if (!isRetry) continue
    const { log } = segments.at(segments.floorIndex(original.baseOffset))!
    const path = environment.disk.absolutePath(log.path)
    throw new LogRestoreConflictError(path, original.baseOffset, retry.baseOffset)
  }
}

type Header = Pick<
  BatchView,
  'baseOffset' | 'baseSequence' | 'baseTimestamp' | 'producerEpoch' | 'sizeBytes'
>

/** Pairs restored batches with later batches whose headers look like their retries. */
class RetryScan extends ProducerState {
  /** The last batches of each producer that has a restored one. Earlier ones were no longer in flight. */
  readonly recent = new Map<ProducerId, Header[]>()
  readonly suspects: [original: Header, retry: Header][] = []
  readonly #isRestored: (at: Offset) => boolean

  constructor(missing: readonly OffsetRange[]) {
    super()
    this.#isRestored = (at) => isIn(missing, at)
  }

  override replay(batch: BatchView): undefined {
    if (!batch.hasProducerId || batch.isControl || batch.baseSequence < 0) return
    const { baseOffset, baseSequence, baseTimestamp, producerEpoch, producerId, sizeBytes } = batch
    const recent = this.recent.get(producerId) ?? []
    if (recent.length === 0 && !this.#isRestored(baseOffset)) return
    const header = { baseOffset, baseSequence, baseTimestamp, producerEpoch, sizeBytes }
    for (const earlier of recent) {
      // A transactional producer's later epoch belongs to another transaction.
      const isSuspect =
        earlier.producerEpoch === producerEpoch
          ? earlier.baseSequence === baseSequence
          : !batch.isTransactional && earlier.baseTimestamp === baseTimestamp
      if (isSuspect && this.#isRestored(earlier.baseOffset) && !this.#isRestored(baseOffset))
        this.suspects.push([earlier, header])
    }
    this.recent.set(producerId, [...recent, header].slice(-PRODUCER_BATCHES_MAX))
  }
}

function readRecords(core: LogCore, { baseOffset, sizeBytes }: Header): Promise<Buffer> {
  const { config, environment, segments } = core
  const segment = segments.at(segments.floorIndex(baseOffset))!
  return environment.files.pin([segment.log], async () => {
    await makeReadable(environment, segment, config)
    const position = positionOf(environment, segment, baseOffset, config.indexIntervalBytes)
    const records = Buffer.alloc(sizeBytes - RECORD_BATCH_OVERHEAD)
    const descriptor = environment.files.use(segment.log)
    environment.disk.readNow(descriptor, records, position + RECORD_BATCH_OVERHEAD)
    return records
  })
}
