import type { Offset } from '@samsa/base'
import { BatchHeader, BatchView } from '@samsa/protocol'
import type { LogCore } from '../core/log-core.ts'
import type { AppendQueue } from './append-queue.ts'

const header = new BatchHeader()

/**
 * Replays a completed write of the first `count` queued appends into the log's state, with the same functions as
 * recovery. This is the only place where an append changes that state.
 */
export function commitAppend(core: LogCore, queue: AppendQueue, count: number): void {
  const { bounds, environment, epochs, producerState, segment, tailChunks } = core
  const { tables, rows, head } = queue
  const nowMs = environment.clock.monotonicMs()
  const nowSeconds = environment.producerMemory.nowSeconds(nowMs)
  const hasTailReaders = nowMs - core.lastTailReadMs <= environment.limits.tailCacheIdleMsMax
  if (!hasTailReaders && tailChunks.length > 0) tailChunks.clear()
  let { latestEpoch } = epochs
  let batchCount = 0
  const startBytes = segment.sizeBytes
  queue.prefetchHeaders(count)
  for (let index = head; index < head + count; index++) {
    const table = tables[index]!
    const row = rows[index]!
    if (!table.isAccepted(row)) continue
    const buffer = table.buffers[row]!
    const start = table.starts[row]!
    const end = table.ends[row]!
    const endOffset = (table.lastOffsets[row]! + 1) as Offset
    if (hasTailReaders)
      environment.tailCache.add(tailChunks, buffer.bytes, core.logEndOffset, endOffset, start, end)
    core.logEndOffset = endOffset
    for (let at = start; at < end; at += header.sizeBytes) {
      header.read(buffer, at)
      segment.indexBatch(header, segment.sizeBytes, bounds.indexIntervalBytes)
      segment.sizeBytes += header.sizeBytes
      if (header.leaderEpoch > latestEpoch) {
        latestEpoch = header.leaderEpoch
        epochs.assign(latestEpoch, header.baseOffset)
      }
      if (header.isControl) {
        const aborted = producerState.replay(new BatchView(buffer.bytes, at))
        if (aborted !== undefined) segment.transactionIndex.append(aborted)
      } else if (header.hasProducerId) producerState.addData(header, nowSeconds)
      batchCount++
    }
  }
  const sizeBytes = segment.sizeBytes - startBytes
  core.sizeBytes += sizeBytes
  producerState.endOffset = core.logEndOffset
  if (environment.appendLoad.isHeavy) environment.writeBack.appended(segment)
  else segment.writtenBackTo = segment.sizeBytes
  const { metrics } = environment
  metrics.appendGroups.add(1)
  metrics.appendedBatches.add(batchCount)
  metrics.appendedBytes.add(sizeBytes)
}
