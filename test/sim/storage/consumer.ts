import { offset } from '@samsa/base'
import type { LogRead, PartitionLog } from '@samsa/log'
import { BatchView } from '@samsa/protocol'
import type { WrittenBatch } from './guarantees.ts'
import { tools } from './storage-node.ts'

/** What a consumer receives when it reads a log from the start and checks each batch's CRC. */
export interface Consumed {
  readonly startOffset: number
  readonly endOffset: number
  readonly batches: readonly WrittenBatch[]
  /** Why the consumer stopped early; empty if it reached the end. */
  readonly stopped: '' | 'an error' | 'its CRC check'
}

/** Limit that detects an endless read loop. No test log has this many batches. */
const READS_MAX = 1000

export async function consume(log: PartitionLog): Promise<Consumed> {
  const { logStartOffset: startOffset, logEndOffset: endOffset } = log
  const batches: WrittenBatch[] = []
  let at: number = startOffset
  for (let reads = 0; at < endOffset; reads += 1) {
    if (reads === READS_MAX) throw new Error(`${log.name}: endless read loop at offset ${at}`)
    const options = { maxBytes: 1, upTo: endOffset, minOneBatch: true }
    const got = await new Promise<LogRead>((resolve) => log.read(offset(at), options, resolve))
    const bytes = Buffer.concat(got.pieces)
    got.release()
    if (got.errorCode !== 0) return { startOffset, endOffset, batches, stopped: 'an error' }
    if (bytes.length === 0) break
    const batch = new BatchView(bytes)
    if (bytes.length < batch.sizeBytes || !batch.isValid(tools.checksum)) {
      return { startOffset, endOffset, batches, stopped: 'its CRC check' }
    }
    batches.push({ baseOffset: batch.baseOffset, nextOffset: batch.nextOffset, bytes })
    // Like a consumer, continue at the end of the batch received, regardless of the offset requested.
    at = Math.max(at + 1, batch.nextOffset)
  }
  return { startOffset, endOffset, batches, stopped: '' }
}
