import type { Offset } from '@samsa/base'
import { BatchView } from '@samsa/protocol'
import type { LogCore } from '../core/log-core.ts'
import type { Append } from '../append.ts'

/**
 * Replays a completed write of the first `count` queued appends into the log's state, with the same functions as
 * recovery. This is the only place where an append changes that state.
 */
export function commitAppend(core: LogCore, appends: readonly Append[], count: number): void {
  const { bounds, environment, epochs, producerState, segment, tailChunks } = core
  const nowMs = environment.clock.monotonicMs()
  const nowSeconds = environment.producerMemory.nowSeconds(nowMs)
  const hasTailReaders = nowMs - core.lastTailReadMs <= environment.limits.tailCacheIdleMsMax
  if (!hasTailReaders && tailChunks.length > 0) tailChunks.clear()
  let { latestEpoch } = epochs
  let batchCount = 0
  const startBytes = segment.sizeBytes
  for (let index = 0; index < count; index++) {
    const append = appends[index]!
    if (!append.isAccepted) continue
    const { buffer, start, end } = append
    const endOffset = (append.lastOffset + 1) as Offset
    if (hasTailReaders)
      environment.tailCache.add(tailChunks, buffer.bytes, core.logEndOffset, endOffset, start, end)
    core.logEndOffset = endOffset
    for (let at = start; at < end;) {
      const header = append.batchAt(at)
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
      at += header.sizeBytes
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
