import type { Clock } from '@samsa/base'
import { type ClusterModel, type Operation, type Proposal, propose } from '@samsa/reassignment'

/** How long planning may block the operator's probes and other reconciliations. */
const BUSY_MS_MAX = 20

/**
 * Plans only the moves that the operation requires, and places them as well as the goals allow. A goal that cannot be
 * met does not block an operation that a manifest asks for. Rejects with `ProposalError`.
 */
export async function proposeRequiredMoves(
  clock: Clock,
  model: ClusterModel,
  operation: Operation,
  excludedForReplicas: readonly number[] = [],
): Promise<Proposal> {
  const request = { operation, excludedForReplicas, isBestEffort: true, movesOnlyRequired: true }
  const steps = propose(model, request)
  let untilMs = clock.monotonicMs() + BUSY_MS_MAX
  for (;;) {
    const step = steps.next()
    if (step.done === true) return step.value
    if (clock.monotonicMs() < untilMs) continue
    await new Promise<void>((resolve) => clock.afterIo(resolve))
    untilMs = clock.monotonicMs() + BUSY_MS_MAX
  }
}
