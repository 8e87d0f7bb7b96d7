import { offset, type Offset } from '@samsa/base'
import { BatchView, ErrorCode } from '@samsa/protocol'
import type { TailBlock } from '../cache/tail-block.ts'
import type { LogCore } from '../core/log-core.ts'
import type { ReadOptions } from '../types.ts'
import { findBatchRun } from './batch-run.ts'
import { LogReadResult } from './log-read.ts'

/**
 * Serves a read from the tail cache without waiting. Returns undefined if the batch containing `startOffset` is not
 * cached. Batches that are adjacent in memory are returned as one piece.
 */
export function readTail(
  core: LogCore,
  startOffset: Offset,
  { maxBytes, minOneBatch, upTo }: ReadOptions,
): LogReadResult | undefined {
  const chunks = core.tailChunks
  let index = chunks.indexOf(startOffset)
  if (index < 0) return undefined
  const pieces: Uint8Array[] = []
  const blocks: TailBlock[] = [chunks.blockAt(index)!]
  let nextOffset = startOffset
  let sizeBytes = 0
  let lastEnd = -1
  for (; nextOffset < upTo; index++) {
    const block = chunks.blockAt(index)
    if (block === undefined) break
    let start = chunks.startAt(index)
    let end = chunks.endAt(index)
    const leftBytes = maxBytes - sizeBytes
    const chunkNext = offset(chunks.nextOffsetAt(index))
    if (chunks.baseOffsetAt(index) === nextOffset && chunkNext <= upTo && end - start <= leftBytes)
      nextOffset = chunkNext
    else {
      const needsOne = minOneBatch && sizeBytes === 0
      const run = findBatchRun(block.bytes, start, end, nextOffset, upTo, leftBytes, needsOne)
      if (run.end === run.start) break
      start = run.start
      end = run.end
      nextOffset = run.nextOffset
    }
    sizeBytes += end - start
    if (block !== blocks.at(-1)) blocks.push(block)
    else if (start === lastEnd) start -= pieces.pop()!.length
    pieces.push(new Uint8Array(block.buffer, start, end - start))
    lastEnd = end
    if (nextOffset < chunkNext) break
  }
  if (sizeBytes === 0) return undefined
  core.environment.metrics.readTailCacheBytes.add(sizeBytes)
  const { baseOffset } = new BatchView(pieces[0]!)
  const found = { pieces, sizeBytes, baseOffset, nextOffset }
  return new LogReadResult(core, ErrorCode.NONE, found, undefined, blocks)
}

/**
 * Has the log's next appends cached if a read has caught up. A consumer of a busy partition may never reach the log end
 * itself, only the high watermark or last stable offset.
 */
export function noteReadEnd(core: LogCore, nextOffset: Offset, options: ReadOptions): void {
  if (
    nextOffset === core.logEndOffset ||
    (options.isToBeSent === true && nextOffset >= options.upTo)
  )
    core.lastTailReadMs = core.environment.clock.monotonicMs()
}
