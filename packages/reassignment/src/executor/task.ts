import { partitionNameOf } from '@samsa/base'
import type { Reassignment } from '@samsa/client'
import type { Move } from '../model/index.ts'
import type { MoveResult, MoveState, MoveType } from './progress.ts'

export interface Ending {
  readonly state: Exclude<MoveState, 'pending' | 'moving'>
  readonly reason: string | undefined
}

/** A partition move with its progress. The progress is not saved: after a crash, it is read from the cluster again. */
export interface Task {
  readonly move: Move
  readonly name: string
  readonly type: MoveType
  /** The topic's ID at the start of the execution, which reveals a recreated topic. */
  readonly topicId: string | undefined
  /** The brokers that get a new replica. */
  readonly adding: readonly number[]
  state: MoveState
  reason: string | undefined
  /** Whether the scheduler has taken the partition move from its queue. */
  isAdmitted: boolean
  /** Whether the controller has accepted or listed the reassignment. */
  isAccepted: boolean
  /** Set when a reassignment's cancellation is requested: the outcome to report once the metadata confirms it. */
  cancelled: Ending | undefined
  /** The brokers that have accepted the AlterReplicaLogDirs request for this partition. */
  copyingBrokers: readonly number[]
  timer: { readonly key: string; readonly sinceMs: number } | undefined
  copiedBytes: number
  copiedDirectoryBytes: number
}

export function createTask(move: Move, topicId: string | undefined): Task {
  return {
    move,
    name: partitionNameOf(move),
    type: typeOf(move),
    topicId,
    adding: without(move.replicas, move.from),
    state: 'pending',
    reason: undefined,
    isAdmitted: false,
    isAccepted: false,
    cancelled: undefined,
    copyingBrokers: [],
    timer: undefined,
    copiedBytes: 0,
    copiedDirectoryBytes: 0,
  }
}

function typeOf({ from, replicas, directories }: Move): MoveType {
  if (!isSameSet(from, replicas)) return 'replica'
  return directories.length > 0 ? 'directory' : 'leader'
}

export function resultOf({ move, type, state, reason }: Task): MoveResult {
  return { move, type, state, reason }
}

/** The replicas that a partition will have once its reassignment in progress completes. */
export function targetOf({ replicas, removingReplicas }: Reassignment): readonly number[] {
  return without(replicas, removingReplicas)
}

export function without(ids: readonly number[], others: readonly number[]): readonly number[] {
  return ids.filter((id) => !others.includes(id))
}

export function isSameSet(ids: readonly number[], others: readonly number[]): boolean {
  return ids.length === others.length && ids.every((id) => others.includes(id))
}

export function isSameOrder(ids: readonly number[], others: readonly number[]): boolean {
  return ids.length === others.length && ids.every((id, index) => others[index] === id)
}
