import { leaderEpoch, offset } from '@samsa/base'
import { BatchView } from '@samsa/protocol'
import type { AppendState } from '../../src/core/append-state.ts'
import type { AppendOrigin } from '../../src/append.ts'
import { createAppend, outcomeOf } from '../../src/append/append-queue.ts'
import { applyPlan } from '../../src/append/apply-plan.ts'
import { planAppend } from '../../src/append/plan-append.ts'
import { findProducerLimits } from '../../src/append/producer-limits.ts'
import { ProducerState } from '../../src/producer/producer-state.ts'
import type { AppendEntry, AppendOutcome } from '../../src/types.ts'

export interface PlanStateOptions {
  readonly logEndOffset?: number
  readonly segmentBaseOffset?: number
  readonly segmentSizeBytes?: number
  readonly segmentBytes?: number
  readonly segmentMs?: number
  readonly firstTimestamp?: number
  readonly createdMs?: number
  readonly indexRoom?: number
  readonly groupBytesMax?: number
  readonly groupPiecesMax?: number
}

/** Builds the part of a log's state that is needed to validate an append and assign its offsets. */
export function planState(options: PlanStateOptions = {}): AppendState & {
  readonly producerState: ProducerState
} {
  const producerState = new ProducerState()
  return {
    producerState,
    producers: producerState.producers,
    logEndOffset: offset(options.logEndOffset ?? 0),
    segment: {
      baseOffset: offset(options.segmentBaseOffset ?? 0),
      sizeBytes: options.segmentSizeBytes ?? 0,
      firstTimestamp: options.firstTimestamp ?? -1,
      createdMs: options.createdMs ?? 0,
      rollJitterMs: 0,
      isSealed: false,
      offsetIndexRoom: options.indexRoom ?? 1000,
      timeIndexRoom: options.indexRoom ?? 1000,
    },
    bounds: {
      segmentBytes: options.segmentBytes ?? 1_000_000,
      segmentMs: options.segmentMs ?? 1_000_000_000,
      indexIntervalBytes: 4096,
      groupBytesMax: options.groupBytesMax ?? 1_048_576,
      groupPiecesMax: options.groupPiecesMax ?? 1024,
    },
  }
}

export function entryOf(
  bytes: Uint8Array,
  origin: AppendOrigin = 'client',
  epoch: number = 0,
): AppendEntry {
  return { origin, leaderEpoch: leaderEpoch(epoch), bytes }
}

export function planOf(
  state: AppendState & { readonly producerState: ProducerState },
  batches: readonly Uint8Array[],
  origin: AppendOrigin = 'client',
): { readonly takenCount: number; readonly outcomes: readonly AppendOutcome[] } {
  const appends = batches.map((bytes) => createAppend(entryOf(bytes, origin), () => {}))
  const limits = findProducerLimits(state.producerState, appends, state.bounds.groupPiecesMax)
  const plan = planAppend(state, appends, limits, 1000)
  applyPlan(appends, plan)
  const takenCount = plan.results.length
  return { takenCount, outcomes: appends.slice(0, takenCount).map(outcomeOf) }
}

/** Updates the producer state as if the batch had been appended at its base offset. */
export function learn(state: { producerState: ProducerState }, bytes: Uint8Array): void {
  state.producerState.replay(new BatchView(bytes))
}
