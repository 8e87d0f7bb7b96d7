/**
 * Decides what to do next for one move, from the cluster's state alone. A move changes its replicas first, then its log
 * directories, and then its leader.
 */
import type { PartitionDescription, Reassignment, ReplicaMove } from '@samsa/client'
import type { DirectoryMove } from '../model/index.ts'
import { isFinal } from './calls.ts'
import { locationOf, METADATA_LAG_MS_MAX, type Observation, partitionOf } from './observation.ts'
import type { ExecutionSettings, StopMode } from './options.ts'
import { type Ending, isSameOrder, isSameSet, targetOf, type Task, without } from './task.ts'

export const STOPPED = 'The execution was stopped.'

export type Action = (
  | ({ readonly kind: 'end' } & Ending)
  | { readonly kind: 'wait'; readonly reason: string }
  /** The cluster is copying the move's data. */
  | { readonly kind: 'watch'; readonly reason?: string }
  | { readonly kind: 'reassign'; readonly leader: number }
  | { readonly kind: 'redirect'; readonly cancelsFirst: boolean }
  | { readonly kind: 'cancel'; readonly ending: Ending }
  | { readonly kind: 'copy'; readonly copies: readonly ReplicaMove[] }
  | { readonly kind: 'cancel-copy'; readonly copies: readonly ReplicaMove[] }
  | {
      readonly kind: 'elect'
      readonly leader: number
      readonly reorders: boolean
      readonly elects: boolean
    }
) & {
  /**
   * The action to take if a partition move stays stuck for `afterMs`. `key` identifies what the move is waiting for,
   * and the timer restarts when it changes.
   */
  readonly timeout?: { readonly key: string; readonly afterMs: number; readonly action: Action }
}

export interface Situation {
  readonly observation: Observation
  readonly settings: ExecutionSettings
  /** After a stop request, whether the moves in flight are cancelled or may finish. Undefined until then. */
  readonly stop: StopMode | undefined
  /** The brokers that have been offline for the whole grace period, so the moves that need them are given up. */
  readonly lost: ReadonlySet<number>
}

export function nextAction(task: Task, situation: Situation): Action {
  const action = chooseAction(task, situation)
  if (situation.stop === undefined) return action
  const isNew = action.kind === 'reassign' || action.kind === 'redirect'
  const isIdle = task.state === 'pending' && (action.kind === 'wait' || action.kind === 'elect')
  return isNew || isIdle ? stopped(task) : action
}

function chooseAction(task: Task, situation: Situation): Action {
  const { move, name, topicId } = task
  const { observation } = situation
  const topic = observation.topics.get(move.topic)
  if (topic?.ok === false && isFinal(topic.failure)) return giveUp(task, topic.failure.message)
  if (topic?.ok && topicId !== undefined && topic.value.topicId !== topicId) {
    return giveUp(task, 'The topic was deleted and created again.')
  }
  const partition = partitionOf(observation, move)
  if (partition === undefined) {
    const isDeleted = topicId !== undefined && topic?.ok !== true
    const reason = isDeleted ? 'The topic was deleted.' : 'The partition does not exist.'
    return awaitMetadata(giveUp(task, reason))
  }
  const listed = observation.reassignments.get(name)
  if (listed !== undefined) {
    return isOwn(task, listed)
      ? watchReassignment(task, partition, listed, situation)
      : yieldOrRedirect(task, partition, listed, situation)
  }
  if (!isSameSet(partition.replicas, move.replicas))
    return changeReplicas(task, partition, situation)
  return changeDirectories(task, situation) ?? changeLeader(task, partition, situation)
}

/** A reassignment to the move's target replicas counts as our own, because an earlier execution may have started it. */
export function isOwn({ type, move }: Task, listed: Reassignment): boolean {
  return type === 'replica' && isSameSet(targetOf(listed), move.replicas)
}

function changeReplicas(task: Task, partition: PartitionDescription, situation: Situation): Action {
  const { move, adding, cancelled } = task
  const showsAdding = adding.length > 0 && without(adding, partition.replicas).length === 0
  if (cancelled !== undefined) {
    const end = { kind: 'end', ...cancelled } as const
    return showsAdding ? awaitMetadata(end) : end
  }
  // The controller accepted the reassignment and no longer lists it, but the metadata does not show the target
  // replicas. Either the metadata is stale or another client interfered, so wait for it before giving up.
  if (task.isAccepted) {
    const reason = `Another client cancelled or changed the reassignment. The replicas are ${partition.replicas.join(', ')}.`
    return awaitMetadata(giveUp(task, reason))
  }
  if (!isSameSet(partition.replicas, move.from)) {
    const reason = `The replicas are ${partition.replicas.join(', ')}, but the move was planned for ${move.from.join(', ')}.`
    return awaitMetadata(giveUp(task, reason))
  }
  return (
    findObstacle(task, partition, situation) ?? { kind: 'reassign', leader: partition.leaderId }
  )
}

/**
 * Returns an action that delays or abandons a reassignment, or undefined if it may start. Min ISR is checked only if
 * the replication factor is lowered. Otherwise the ISR cannot shrink, because the controller removes the old replicas
 * only after all new ones have joined the ISR.
 */
function findObstacle(
  task: Task,
  partition: PartitionDescription,
  situation: Situation,
): Action | undefined {
  const { from, replicas, topic } = task.move
  const { settings, observation } = situation
  if (replicas.length !== from.length && !settings.allowsReplicationFactorChange) {
    const reason = `The move would change the replication factor from ${from.length} to ${replicas.length}.`
    return giveUp(task, reason)
  }
  const isLowering = replicas.length < from.length
  if (isLowering && !settings.isManual) {
    const minIsr = observation.minIsr.get(topic)
    if (minIsr === undefined) {
      const reason = `Lowering the replication factor needs the permission to describe the topic's configs, to read min.insync.replicas.`
      return giveUp(task, reason)
    }
    const reason = describeLowFactor(replicas.length, minIsr)
    if (reason !== undefined) return giveUp(task, reason)
  }
  const giveUpFor = (reason: string): Action => giveUp(task, reason)
  const offline = awaitBrokers(task.adding, situation, giveUpFor)
  if (offline !== undefined) return offline
  // Without a leader, the reassignment would never finish, or finish by uncleanly electing an empty replica.
  if (partition.leaderId < 0) return awaitGrace(NO_LEADER, situation, giveUpFor)
  const [lagging] = without(without(replicas, task.adding), partition.inSyncReplicas)
  if (!isLowering || lagging === undefined) return undefined
  const reason = `The replica on broker ${lagging} would be kept, but is not in the ISR.`
  return awaitGrace(reason, situation, giveUpFor)
}

/** Returns why the replication factor cannot be lowered to this number, if there is a reason. */
export function describeLowFactor(factor: number, minIsr: number): string | undefined {
  if (factor >= minIsr) return undefined
  return `A replication factor of ${factor} is below the topic's min.insync.replicas of ${minIsr}. Lower that first.`
}

const NO_LEADER = 'The partition has no leader.'

function watchReassignment(
  task: Task,
  partition: PartitionDescription,
  listed: Reassignment,
  situation: Situation,
): Action {
  const objection = objectToCancelling(task, partition, listed, situation.observation)
  if (situation.stop === 'cancel' && objection === undefined) {
    return { kind: 'cancel', ending: { state: 'cancelled', reason: STOPPED } }
  }
  const abort = (cause: string): Action =>
    objection === undefined
      ? { kind: 'cancel', ending: failed(`${cause} The reassignment was cancelled.`) }
      : {
          kind: 'end',
          ...failed(`${cause} The reassignment stays in progress, because ${objection}`),
        }
  const { addingReplicas, removingReplicas } = listed
  // If a reassignment lowers the replication factor, the controller waits for all target replicas to be in the ISR.
  const awaited =
    addingReplicas.length < removingReplicas.length ? targetOf(listed) : addingReplicas
  const missing = without(awaited, partition.inSyncReplicas)
  const offline = awaitBrokers(missing, situation, abort)
  if (offline !== undefined) return offline
  if (partition.leaderId < 0) return awaitGrace(NO_LEADER, situation, abort)
  const broken = missing.find((id) => partition.offlineReplicas.includes(id))
  if (broken !== undefined) {
    return awaitGrace(`The replica on broker ${broken} is offline.`, situation, abort)
  }
  if (situation.stop !== 'cancel') return { kind: 'watch' }
  return { kind: 'watch', reason: `The reassignment must finish, because ${objection}` }
}

const TOO_FEW_IN_SYNC = 'cancelling it would leave too few in-sync replicas.'

/** Returns why the move's reassignment must not be cancelled, if there is a reason. */
function objectToCancelling(
  { move }: Task,
  partition: PartitionDescription,
  listed: Reassignment,
  observation: Observation,
): string | undefined {
  // If this reassignment replaced an unfinished one, Kafka counts the replicas that the earlier one was adding as
  // original replicas. Cancelling would keep them, and so could raise the replication factor.
  const left = listed.replicas.length - listed.addingReplicas.length
  if (left > Math.max(move.from.length, move.replicas.length)) {
    return `cancelling it would raise the replication factor to ${left}.`
  }
  return canCancel(partition, listed, observation) ? undefined : TOO_FEW_IN_SYNC
}

/**
 * Whether enough in-sync replicas would remain if a reassignment were cancelled. Cancelling removes the replicas being
 * added even if they are in the ISR, which could take the partition below min ISR or force an unclean election.
 */
function canCancel(
  { inSyncReplicas }: PartitionDescription,
  { topic, replicas, addingReplicas }: Reassignment,
  { minIsr, online }: Observation,
): boolean {
  const remaining = without(inSyncReplicas, addingReplicas)
  if (remaining.length === inSyncReplicas.length) return remaining.length > 0
  const needed = Math.min(minIsr.get(topic) ?? Infinity, replicas.length - addingReplicas.length)
  return remaining.filter((id) => online.has(id)).length >= needed
}

function yieldOrRedirect(
  task: Task,
  partition: PartitionDescription,
  listed: Reassignment,
  situation: Situation,
): Action {
  const target = targetOf(listed)
  const { move, type, isAccepted } = task
  const mayRedirect = situation.settings.redirects && type === 'replica' && !isAccepted
  if (!mayRedirect || !isSameSet(target, move.from)) {
    return giveUp(task, `Another client is reassigning the partition to ${target.join(', ')}.`)
  }
  const obstacle = findObstacle(task, partition, situation)
  if (obstacle !== undefined) return obstacle
  // If the new target uses only brokers that already have a replica, cancel the running reassignment first. Otherwise
  // Kafka would keep waiting for the replicas that the running reassignment is adding.
  const cancelsFirst = without(move.replicas, listed.replicas).length === 0
  return cancelsFirst && !canCancel(partition, listed, situation.observation)
    ? awaitGrace(
        `The reassignment in progress must finish, because ${TOO_FEW_IN_SYNC}`,
        situation,
        (why) => giveUp(task, why),
      )
    : { kind: 'redirect', cancelsFirst }
}

/** Chooses the next action for a partition's log directory moves, or undefined once all of them are done. */
function changeDirectories(task: Task, situation: Situation): Action | undefined {
  const actions = task.move.directories.flatMap((it) => changeDirectory(task, it, situation) ?? [])
  for (const kind of ['cancel-copy', 'copy'] as const) {
    const copies = actions.flatMap((action) => (action.kind === kind ? action.copies : []))
    if (copies.length > 0) return { kind, copies }
  }
  // Keep the move in flight, and thus throttled, while any broker still copies, even if another broker's copy failed.
  return actions.find(({ kind }) => kind === 'watch') ?? actions[0]
}

function changeDirectory(
  task: Task,
  { brokerId, from, to }: DirectoryMove,
  situation: Situation,
): Action | undefined {
  const { observation, settings, stop } = situation
  const giveUpFor = (reason: string): Action => giveUp(task, reason)
  const outcome = observation.directories.get(brokerId)
  if (outcome?.ok === false && isFinal(outcome.failure)) return giveUpFor(outcome.failure.message)
  if (outcome?.ok !== true) {
    if (stop === 'cancel') return stopped(task)
    const reason = `Broker ${brokerId} does not describe its log directories.`
    return (
      awaitBrokers([brokerId], situation, giveUpFor) ?? awaitGrace(reason, situation, giveUpFor)
    )
  }
  const { paths } = outcome.value
  if (!paths.has(to)) {
    return giveUpFor(
      `Broker ${brokerId} has no log directory ${to}. Its log directories: ${[...paths.keys()].join(', ')}.`,
    )
  }
  if (!paths.get(to)) return giveUpFor(`Log directory ${to} of broker ${brokerId} is offline.`)
  const { path, future } = locationOf(observation, brokerId, task.name) ?? {}
  if (path === to && future === undefined) return undefined
  const replica = { topic: task.move.topic, partition: task.move.partition, brokerId }
  // To cancel a log directory move, request the replica's current directory: the broker then deletes the future
  // replica. If the move has just finished, that request starts a move back instead, which is cancelled in turn.
  const isOwnCopy = future?.path === to || (path === to && future?.path === from)
  if (stop === 'cancel' && isOwnCopy && path !== undefined) {
    return { kind: 'cancel-copy', copies: [{ ...replica, path }] }
  }
  if (future?.path === to) return { kind: 'watch' }
  const isAccepted = task.copyingBrokers.includes(brokerId)
  if (future !== undefined && (isAccepted || !settings.redirects)) {
    return giveUpFor(
      `Another client is moving the replica on broker ${brokerId} to ${future.path}.`,
    )
  }
  if (path !== undefined && !isAccepted) {
    return stop === undefined ? { kind: 'copy', copies: [{ ...replica, path: to }] } : stopped(task)
  }
  if (stop === 'cancel') return stopped(task)
  // DescribeLogDirs may omit a replica for a moment while the broker creates or renames its directory.
  const reason = isAccepted
    ? `Broker ${brokerId} did not finish the move to ${to}. See its log.`
    : `Broker ${brokerId} has no online replica of the partition.`
  return awaitMetadata(giveUpFor(reason))
}

function changeLeader(task: Task, partition: PartitionDescription, situation: Situation): Action {
  const { move, type } = task
  const { leaderId: leader, inSyncReplicas } = partition
  const preferred = move.replicas[0]!
  const done = { kind: 'end', state: 'done', reason: undefined } as const
  if (type === 'directory' && isSameOrder(move.from, move.replicas)) return done
  const reorders = !isSameOrder(partition.replicas, move.replicas)
  if (!reorders && leader === preferred) return done
  const elects = leader !== preferred && inSyncReplicas.includes(preferred)
  if (reorders || elects) {
    const reason = `Broker ${preferred} did not become the leader.`
    const afterMs = Math.max(situation.settings.graceMs, METADATA_LAG_MS_MAX)
    const timeout = { key: reason, afterMs, action: { kind: 'end', ...failed(reason) } } as const
    return { kind: 'elect', leader, reorders, elects, timeout }
  }
  const reason = `The preferred leader, broker ${preferred}, is not in the ISR.`
  // The move counts as done without an election: the controller elects the preferred leader once it has caught up.
  if (type !== 'leader' || situation.settings.isManual) return { ...done, reason }
  if (situation.stop !== undefined) return stopped(task)
  const giveUpFor = (why: string): Action => giveUp(task, why)
  return awaitBrokers([preferred], situation, giveUpFor) ?? awaitGrace(reason, situation, giveUpFor)
}

/** Makes a move wait for an offline broker, or give up after the grace period. Undefined if all brokers are online. */
function awaitBrokers(
  brokerIds: readonly number[],
  { observation, lost, settings }: Situation,
  giveUpFor: (reason: string) => Action,
): Action | undefined {
  const gone = brokerIds.find((id) => lost.has(id))
  if (gone !== undefined) {
    return giveUpFor(`Broker ${gone} has been offline for ${settings.graceMs / 1000} s.`)
  }
  const offline = brokerIds.find((id) => !observation.online.has(id))
  return offline === undefined ? undefined : { kind: 'wait', reason: describeOffline(offline) }
}

export function describeOffline(brokerId: number): string {
  return `Broker ${brokerId} is offline.`
}

function awaitGrace(
  reason: string,
  { settings }: Situation,
  giveUpFor: (reason: string) => Action,
): Action {
  const timeout = { key: reason, afterMs: settings.graceMs, action: giveUpFor(reason) }
  return { kind: 'wait', reason, timeout }
}

export const AWAITING_METADATA = 'The metadata does not show the expected replicas yet.'

function awaitMetadata(action: Action): Action {
  const timeout = { key: AWAITING_METADATA, afterMs: METADATA_LAG_MS_MAX, action }
  return { kind: 'wait', reason: AWAITING_METADATA, timeout }
}

function giveUp({ state }: Task, reason: string): Action {
  return { kind: 'end', state: state === 'pending' ? 'skipped' : 'failed', reason }
}

function stopped({ state }: Task): Action {
  return { kind: 'end', state: state === 'pending' ? 'skipped' : 'cancelled', reason: STOPPED }
}

function failed(reason: string): Ending {
  return { state: 'failed', reason }
}
