/** The layout of an execution in its store. The states of the moves are not saved, because the cluster shows them. */
import type { Move } from '../model/index.ts'
import {
  ExecutionError,
  type ExecutionSettings,
  type ExecutionStore,
  type StopMode,
} from './options.ts'
import type { HeldThrottles } from './throttles.ts'

const VERSION = 1
const STATE_KEY = 'state'
const MOVES_PER_VALUE = 500

export interface PlannedMove {
  readonly move: Move
  readonly topicId?: string | undefined
}

export interface SavedState {
  readonly moves: number
  readonly settings: ExecutionSettings
  readonly stop?: StopMode | undefined
  readonly throttles: HeldThrottles
}

const keyOf = (firstIndex: number): string => `moves-${firstIndex / MOVES_PER_VALUE}`

/** Saves the planned partition moves. Call it before `saveState`, which marks the execution as completely saved. */
export async function saveMoves(
  store: ExecutionStore,
  moves: readonly PlannedMove[],
): Promise<void> {
  for (let at = 0; at < moves.length; at += MOVES_PER_VALUE) {
    await store.save(keyOf(at), moves.slice(at, at + MOVES_PER_VALUE))
  }
}

export function saveState(store: ExecutionStore, state: SavedState): Promise<void> {
  return store.save(STATE_KEY, { version: VERSION, ...state })
}

/**
 * Loads the saved execution and its partition moves, if any. An incomplete one, left by a crash during the first save
 * or the final deletion, is discarded. That is safe because no replication throttle is set at either time.
 */
export async function loadExecution(
  store: ExecutionStore,
): Promise<{ readonly state: SavedState; readonly moves: readonly PlannedMove[] } | undefined> {
  const values = await store.load()
  const state = values.get(STATE_KEY) as (SavedState & { readonly version: number }) | undefined
  if (state !== undefined && state.version !== VERSION) {
    throw new ExecutionError(
      `The stored execution has format version ${state.version}, but this release reads ${VERSION}. Finish it with the release that started it.`,
    )
  }
  const moves: PlannedMove[] = []
  for (let at = 0; at < (state?.moves ?? 0); at += MOVES_PER_VALUE) {
    moves.push(...((values.get(keyOf(at)) ?? []) as readonly PlannedMove[]))
  }
  if (state?.moves === moves.length) return { state, moves }
  if (values.size > 0) await store.clear()
  return undefined
}
