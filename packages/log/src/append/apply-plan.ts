import type { MemoryRange } from '@samsa/base'
import type { Append } from '../append.ts'
import type { AppendPlan } from './plan-append.ts'

/**
 * Copies a plan's results into its appends, and sets the offsets and leader epochs of the accepted batches. Returns the
 * bytes to write.
 */
export function applyPlan(appends: readonly Append[], plan: AppendPlan): MemoryRange[] {
  const pieces = new Array<MemoryRange>(plan.acceptedCount)
  let pieceCount = 0
  for (let index = 0; index < plan.results.length; index++) {
    const result = plan.results[index]!
    const append = appends[index]!
    append.errorCode = result.errorCode
    append.baseOffset = result.baseOffset
    append.lastOffset = result.lastOffset
    append.logAppendTimeMs = result.logAppendTimeMs
    append.isDuplicate = result.isDuplicate
    if (!append.isAccepted) continue
    if (append.owner.origin !== 'replication') append.assignOffsets()
    pieces[pieceCount++] = append.range
  }
  return pieces
}
