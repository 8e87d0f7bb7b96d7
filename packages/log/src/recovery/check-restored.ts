import { offset, type Offset, type ProducerId } from '@samsa/base'
import { BatchView, RECORD_BATCH_OVERHEAD } from '@samsa/protocol'
import { LogRestoreConflictError } from '../errors.ts'
import type { LogCore } from '../partition/log-core.ts'
import { makeReadable } from '../partition/segment-readiness.ts'
import { isIn, type TrackedGap } from '../partition/tracked-gap.ts'
import { PRODUCER_BATCHES_MAX } from '../producer/producer-entry.ts'
import { ProducerState } from '../producer/producer-state.ts'
import { positionOf } from '../segment/locate.ts'
import { replayProducers } from './replay-producers.ts'

/**
 * Rejects with `LogRestoreConflictError` if a batch that was missing at the previous start is back, and its producer
 * has appended it again since the loss. That happens if the loss was accepted, or no snapshot had the lost sequences.
 * A retry has the original's epoch and sequence, or, after OUT_OF_ORDER_SEQUENCE_NUMBER, its records in a later epoch.
 * Call before `trackGaps` replaces the manifest's gaps. Also rejects with `DiskError`.
 */
export async function checkRestored(core: LogCore): Promise<void> {
  const { config, environment, logEndOffset, logStartOffset, segments } = core
  // Single segments of a compacted log cannot be restored, and its manifest does not list the missing parts of a gap.
  const gaps = config.isCompacted ? [] : core.gaps.filter((gap) => gap.foundAt !== undefined)
  const scan = new RetryScan(gaps)
  for (const { from, to } of gaps.flatMap((gap) => gap.missing)) {
    scan.endOffset = offset(Math.max(from, logStartOffset))
    await replayProducers(environment, segments, config, scan, offset(to))
    if (scan.recent.size === 0) continue
    await replayProducers(environment, segments, config, scan, logEndOffset)
    break
  }
  for (const [original, retry] of scan.suspects) {
    if (!(await hasSameRecords(core, original, retry))) continue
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
  readonly #gapAt: (at: Offset) => TrackedGap | undefined

  constructor(gaps: readonly TrackedGap[]) {
    super()
    this.#gapAt = (at) => gaps.find(({ missing }) => isIn(missing, at))
  }

  override replay(batch: BatchView): undefined {
    if (!batch.hasProducerId || batch.isControl || batch.baseSequence < 0) return
    const { baseOffset, baseSequence, baseTimestamp, producerEpoch, producerId, sizeBytes } = batch
    const recent = this.recent.get(producerId) ?? []
    if (recent.length === 0 && this.#gapAt(baseOffset) === undefined) return
    const header = { baseOffset, baseSequence, baseTimestamp, producerEpoch, sizeBytes }
    for (const earlier of recent) {
      // A transactional producer's later epoch belongs to another transaction.
      const isSuspect =
        earlier.producerEpoch === producerEpoch
          ? earlier.baseSequence === baseSequence
          : !batch.isTransactional && earlier.baseTimestamp === baseTimestamp
      if (isSuspect && baseOffset >= (this.#gapAt(earlier.baseOffset)?.foundAt ?? Infinity))
        this.suspects.push([earlier, header])
    }
    this.recent.set(producerId, [...recent, header].slice(-PRODUCER_BATCHES_MAX))
  }
}

/** An equal sequence is no proof, because a client can reuse it for other records. */
async function hasSameRecords(core: LogCore, original: Header, retry: Header): Promise<boolean> {
  const [one, other] = [await readBatch(core, original), await readBatch(core, retry)]
  if (one === undefined || other === undefined) return false
  const isRegrouped = new BatchView(one).lastOffsetDelta !== new BatchView(other).lastOffsetDelta
  if (isRegrouped && original.producerEpoch === retry.producerEpoch)
    return original.baseTimestamp === retry.baseTimestamp
  return one.subarray(RECORD_BATCH_OVERHEAD).equals(other.subarray(RECORD_BATCH_OVERHEAD))
}

/** Returns undefined if the batch is corrupt. */
function readBatch(core: LogCore, { baseOffset, sizeBytes }: Header): Promise<Buffer | undefined> {
  const { config, environment, segments } = core
  const segment = segments.at(segments.floorIndex(baseOffset))!
  return environment.files.pin([segment.log], async () => {
    await makeReadable(environment, segment, config)
    const position = positionOf(environment, segment, baseOffset, config.indexIntervalBytes)
    if (position < 0) return undefined
    const bytes = Buffer.alloc(sizeBytes)
    const descriptor = environment.files.use(segment.log)
    environment.disk.readNow(descriptor, bytes, position)
    const batch = new BatchView(bytes)
    return batch.sizeBytes === sizeBytes && batch.isValid(environment.checksum) ? bytes : undefined
  })
}
