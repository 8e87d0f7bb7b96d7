/** Describes where a partition's copies end, which a restore cannot learn from the segments. */
import { offset, type Offset } from '@samsa/base'
import type { SegmentSpan } from '../metadata/types.ts'
import type { CopiedEnd } from './own-objects.ts'
import type { TieredReplica } from './types.ts'

/** Whether every transaction that crosses an offset has its marker in the replica's local log. */
const knowsOutcomes = ({ log, lastStableOffset }: TieredReplica, at: Offset): boolean =>
  log.localLogStartOffset <= at && at <= lastStableOffset

export async function describeCopiedEnd(
  replica: TieredReplica,
  chain: readonly SegmentSpan[],
): Promise<CopiedEnd | null> {
  const last = chain.at(-1)
  if (last === undefined) return null
  const at = offset(last.endOffset + 1)
  const undecided = { offset: at, abortedProducerIds: null }
  if (!knowsOutcomes(replica, at)) return undecided
  const aborted = await replica.log.abortedTransactions(at, at)
  // Retention may have deleted a transaction index during the search.
  if (!knowsOutcomes(replica, at)) return undecided
  return { offset: at, abortedProducerIds: aborted.map(({ producerId }) => String(producerId)) }
}

/** A new leader learns the outcomes only when its high watermark has caught up. */
export const hasNewOutcomes = (replica: TieredReplica, published?: CopiedEnd | null): boolean =>
  published?.abortedProducerIds === null && knowsOutcomes(replica, published.offset)
