import type { LogRead } from '@samsa/log'
import { BatchView, type Records } from '@samsa/protocol'
import type { BatchOffsets } from './acquire.ts'

/** One batch of a log read, and where its bytes are. */
export interface ReadBatch extends BatchOffsets {
  readonly piece: Uint8Array
  readonly start: number
  readonly end: number
}

/**
 * Lists the batches of a read from their headers. Those that compaction has emptied are left out, like those that it has
 * removed. A run of transaction markers and aborted batches becomes one entry, so that skipping it takes one step.
 */
export function listBatches({ pieces, abortedTransactions }: LogRead): ReadBatch[] {
  const batches: ReadBatch[] = []
  const aborted =
    abortedTransactions.length === 0
      ? undefined
      : Map.groupBy(abortedTransactions, ({ producerId }) => producerId)
  for (const piece of pieces) {
    for (const view = new BatchView(piece); view.position < piece.length;) {
      const { baseOffset, lastOffset, position, endPosition } = view
      const isAborted =
        view.isTransactional &&
        aborted
          ?.get(view.producerId)
          ?.some((it) => it.firstOffset <= lastOffset && baseOffset <= it.lastOffset) === true
      const isDeliverable = !view.isControl && !isAborted
      const isEmptied = isDeliverable && view.recordsCount === 0
      const isPartlyCompacted = view.recordsCount <= lastOffset - baseOffset
      view.position = endPosition
      if (isEmptied) continue
      const previous = isDeliverable ? undefined : batches.at(-1)
      const isRun = previous?.isDeliverable === false && previous.lastOffset === baseOffset - 1
      const firstOffset = isRun ? batches.pop()!.firstOffset : baseOffset
      batches.push({
        firstOffset,
        lastOffset,
        isDeliverable,
        isPartlyCompacted,
        piece,
        start: position,
        end: endPosition,
      })
    }
  }
  return batches
}

/** Returns the bytes of some batches of a read, without copying them. Neighbours in memory become one piece. */
export function recordsOfBatches(batches: readonly ReadBatch[]): Records {
  const pieces: Uint8Array[] = []
  let sizeBytes = 0
  for (let index = 0; index < batches.length; index++) {
    const { piece, start } = batches[index]!
    while (batches[index + 1]?.piece === piece && batches[index + 1]!.start === batches[index]!.end)
      index++
    const { end } = batches[index]!
    pieces.push(piece.subarray(start, end))
    sizeBytes += end - start
  }
  return { pieces, sizeBytes }
}
