import { type FileDescriptor, offset, type Offset } from '@samsa/base'
import { BatchView } from '@samsa/protocol'
import type { LogConfig } from '../config.ts'
import type { LogEnvironment } from '../environment.ts'
import type { AbortedTransaction } from '../index/aborted-transaction.ts'
import type { Job } from '../job/job-runner.ts'
import { makeReadable } from '../segment/segment-readiness.ts'
import type { ProducerEntry } from '../producer/producer-entry.ts'
import type { ProducerState } from '../producer/producer-state.ts'
import { HeaderCursor } from '../segment/header-cursor.ts'
import type { SegmentList } from '../segment/list.ts'
import { cursorAt } from '../segment/locate.ts'
import type { Segment } from '../segment/segment.ts'

const SCRATCH_BYTES = 65_536
const STEP_BATCHES = 512

/** Called for each transaction aborted in the replayed range, in marker order. */
export type OnAborted = (transaction: AbortedTransaction) => void

/**
 * Advances the producer state from its end offset to `upTo`, reading only batch headers and transaction markers.
 * Rejects with `DiskError`.
 */
export async function replayProducers(
  environment: LogEnvironment,
  segments: SegmentList,
  config: LogConfig,
  state: ProducerState,
  upTo: Offset,
  onAborted: OnAborted = () => {},
): Promise<void> {
  const first = Math.max(0, segments.floorIndex(state.endOffset))
  for (const segment of segments.all.slice(first)) {
    if (segment.baseOffset >= upTo || state.endOffset >= upTo) break
    // Keep the segment file open, because the replay takes many event loop turns in which the file cache could
    // close it.
    await environment.files.pin([segment.log], async () => {
      await makeReadable(environment, segment, config)
      const { position } = cursorAt(
        environment,
        segment,
        state.endOffset,
        config.indexIntervalBytes,
      )
      const descriptor = environment.files.use(segment.log)
      const job = replay(environment, segment, descriptor, position, state, upTo, onAborted)
      await environment.jobs.run(job)
    })
  }
  if (state.endOffset < upTo) state.endOffset = offset(upTo)
}

/** Sets the producer state to that at `upTo`, starting from an earlier snapshot or else from the first segment. */
export function replayFromSnapshot(
  log: {
    readonly environment: LogEnvironment
    readonly segments: SegmentList
    readonly config: LogConfig
  },
  state: ProducerState,
  snapshot: { readonly at: Offset; readonly producers: readonly ProducerEntry[] } | undefined,
  upTo: Offset,
): Promise<void> {
  state.reset(snapshot?.at ?? log.segments.first.baseOffset)
  state.load(snapshot?.producers ?? [])
  return replayProducers(log.environment, log.segments, log.config, state, upTo)
}

function* replay(
  environment: LogEnvironment,
  segment: Segment,
  descriptor: FileDescriptor,
  position: number,
  state: ProducerState,
  upTo: Offset,
  onAborted: OnAborted,
): Job<void> {
  const scratch = new Uint8Array(SCRATCH_BYTES)
  const { disk } = environment
  const cursor = new HeaderCursor(disk, descriptor, position, segment.sizeBytes, scratch)
  const from = state.endOffset
  for (let count = 0; cursor.next(); count += 1) {
    if (cursor.batch.baseOffset >= upTo) return
    if (cursor.batch.baseOffset >= from) {
      const batch = wholeBatch(environment, descriptor, cursor)
      const aborted = batch && state.replay(batch)
      if (aborted !== undefined) onAborted(aborted)
    }
    if (count % STEP_BATCHES === STEP_BATCHES - 1) yield
  }
}

/** Reads the full batch for a transaction marker; undefined if it is corrupt. For other batches the header is enough. */
function wholeBatch(
  environment: LogEnvironment,
  descriptor: FileDescriptor,
  cursor: HeaderCursor,
): BatchView | undefined {
  const { batch } = cursor
  if (!batch.isControl || !batch.hasProducerId) return batch
  const bytes = new Uint8Array(batch.sizeBytes)
  environment.disk.readNow(descriptor, bytes, cursor.position)
  const marker = new BatchView(bytes)
  return marker.isValid(environment.checksum) ? marker : undefined
}
