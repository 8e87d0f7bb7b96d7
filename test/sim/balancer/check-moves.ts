/** What every proposal must respect, whatever its goals are. */
import assert from 'node:assert/strict'
import {
  goalsFor,
  isHardGoal,
  type ClusterModel,
  type GoalName,
  type ModelPartition,
  type Move,
  type Proposal,
} from '@samsa/reassignment'
import type { Case } from './random-case.ts'
import { hasRoom, sum } from './rules.ts'

export function checkMoves(one: Case, proposal: Proposal, after: ClusterModel): void {
  const { model, request } = one
  const { operation } = request
  const excused = [...proposal.leaderless, ...proposal.stranded]
  const moves = [...proposal.moves]
  let bytes = 0
  for (const [index, partition] of model.partitions.entries()) {
    const isIt = (other?: Pick<Move, 'topic' | 'partition'>): boolean =>
      other?.topic === partition.topic && other.partition === partition.partition
    if (isIt(moves[0])) {
      const move = moves.shift()!
      if (operation.kind.endsWith('disks')) checkDirectoryMove(one, partition, move)
      else checkReplicaMove(one, partition, move)
      bytes += sum(move.replicas.map((id) => (move.from.includes(id) ? 0 : partition.sizeBytes)))
    }
    if (excused.some(isIt)) assert(partition.leader < 0 || request.isBestEffort, 'no excuse')
    else assert(!isRequired(one, after.partitions[index]!), 'the operation is unfinished')
  }
  assert.deepEqual(moves, [], 'the moves are not sorted')
  assert.equal(proposal.cost.bytes, bytes, 'the cost is wrong')
}

/** Whether the operation requires the partition to change. */
export function isRequired({ request }: Case, partition: ModelPartition): boolean {
  const { operation, excludedForLeadership = [] } = request
  const { topic, replicas, directories, leader, isr, offlineReplicas } = partition
  const isOn = (id: number, disks: readonly { brokerId: number; path: string }[] = []): boolean =>
    disks.some(
      ({ brokerId, path }) => brokerId === id && path === directories[replicas.indexOf(id)],
    )
  if (operation.kind === 'remove-brokers')
    return replicas.some((id) => operation.brokerIds.includes(id))
  if (operation.kind === 'fix-offline-replicas') return offlineReplicas.length > 0
  if (operation.kind === 'change-replication-factor') {
    return (operation.topics.get(topic) ?? replicas.length) !== replicas.length
  }
  if (operation.kind === 'remove-disks') {
    return replicas.some((id) => isOn(id, operation.directories) && !offlineReplicas.includes(id))
  }
  if (operation.kind !== 'demote-brokers') return false
  const isDemoted = (id: number): boolean =>
    operation.brokerIds.includes(id) || isOn(id, operation.directories)
  return (
    (isDemoted(leader) || isDemoted(replicas[0]!)) &&
    isr.some((id) => !isDemoted(id) && !excludedForLeadership.includes(id))
  )
}

function checkReplicaMove(one: Case, partition: ModelPartition, move: Move): void {
  const { model, request } = one
  const { operation } = request
  const { replicas, from, reasons } = move
  const first = replicas[0]!
  const added = replicas.filter((id) => !from.includes(id))
  const wasRequired = isRequired(one, partition)
  assert(partition.leader >= 0, 'a leaderless partition moves')
  assert(reasons.length > 0, 'a move has no reason')
  assert.deepEqual(from, partition.replicas)
  assert.equal(new Set(replicas).size, replicas.length, 'a broker has two replicas')
  assert(replicas.join() !== from.join() || first !== partition.leader, 'a move changes nothing')
  assert(!partition.offlineReplicas.includes(first), 'an offline replica leads')
  for (const id of added) {
    const broker = model.brokers.find((other) => other.id === id)!
    assert(broker.isOnline && hasRoom(broker), `broker ${id} cannot take replicas`)
    assert(!request.excludedForReplicas?.includes(id), `broker ${id} is excluded for replicas`)
    if (operation.kind === 'add-brokers')
      assert(operation.brokerIds.includes(id), 'an old broker gains')
  }
  if (operation.kind === 'demote-brokers') assert.deepEqual(added, [], 'a demotion copies data')
  checkSync(partition, move)
  checkRacks(one, partition, move)
  const isExcluded = (id: number): boolean => request.excludedForLeadership?.includes(id) === true
  assert(
    !isExcluded(first) ||
      first === partition.leader ||
      (wasRequired && !replicas.some((id) => !isExcluded(id) && willBeInSync(partition, id))),
    `broker ${first} is excluded for leadership`,
  )
  if (wasRequired) return
  assert.equal(replicas.length, from.length, 'the replication factor changes')
  if (operation.kind === 'demote-brokers') return
  assert(!request.excludedTopics?.has(partition.topic), 'an excluded topic moves')
  if (operation.kind === 'rebalance' || operation.kind === 'add-brokers') return
  assert(!request.movesOnlyRequired, 'more than the required replicas move')
  assert(
    reasons.some(
      (reason) =>
        reason === 'PreferredLeaderElectionGoal' ||
        goalsOf(one).some((goal) => goal === reason && isHardGoal(goal)),
    ),
    'a soft goal moves a partition that may stay',
  )
}

export function goalsOf({ model, request }: Case): readonly GoalName[] {
  return request.goals ?? goalsFor(model, request.operation)
}

/** A reassignment ends only when its new replicas are in the ISR. */
function willBeInSync({ replicas, isr }: ModelPartition, id: number): boolean {
  return isr.includes(id) || !replicas.includes(id)
}

function checkSync(partition: ModelPartition, { replicas, from, reasons }: Move): void {
  const inSync = replicas.filter((id) => willBeInSync(partition, id)).length
  // The executor then waits until the lagging replica has caught up.
  const mayKeepLagging =
    replicas.length < from.length &&
    reasons.some((reason) => reason !== 'change-replication-factor')
  assert(
    mayKeepLagging || inSync >= Math.min(partition.isr.length, replicas.length),
    'the ISR shrinks',
  )
}

/** Unlike the rack goals, this also covers excluded topics and partitions with offline replicas. */
function checkRacks(one: Case, partition: ModelPartition, { replicas, from }: Move): void {
  const { model, request } = one
  const [firstGoal] = goalsOf(one)
  if (firstGoal?.startsWith('RackAware') !== true || replicas.length < from.length) return
  const racksOf = (ids: readonly number[]): number =>
    new Set(ids.map((id) => model.brokers.find((it) => it.id === id)!.rack ?? id)).size
  const { operation } = request
  const mustGo =
    operation.kind === 'remove-brokers'
      ? operation.brokerIds
      : operation.kind === 'fix-offline-replicas'
        ? partition.offlineReplicas
        : []
  const mayStay = from.filter((id) => !mustGo.includes(id))
  const free = model.brokers
    .filter(({ id }) => !from.includes(id) && !mustGo.includes(id))
    .filter((it) => it.isOnline && hasRoom(it) && !request.excludedForReplicas?.includes(it.id))
    .map(({ id }) => id)
  const reachable = racksOf([...mayStay, ...free])
  assert(racksOf(replicas) >= Math.min(racksOf(from), reachable), 'a partition loses a rack')
}

function checkDirectoryMove(one: Case, partition: ModelPartition, move: Move): void {
  assert.deepEqual(move.replicas, partition.replicas, 'a directory move changes the brokers')
  assert(isRequired(one, partition) || !one.request.excludedTopics?.has(move.topic), 'excluded')
  for (const { brokerId, from, to } of move.directories) {
    const { directories } = one.model.brokers.find(({ id }) => id === brokerId)!
    const target = directories.find(({ path }) => path === to)!
    assert.equal(from, partition.directories[partition.replicas.indexOf(brokerId)])
    assert(from !== to && target.isOnline && !target.isCordoned, `${to} cannot take replicas`)
  }
}
