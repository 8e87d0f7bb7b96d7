import { latestVoters } from '../../../src/core/index.ts'
import { isMajorityLeft, isolate } from './faults.ts'
import type { MemoryQuorum } from './memory-quorum.ts'
import type { MemoryReplica } from './memory-replica.ts'
import { hasVote, isMajority } from './voting.ts'

/** Liveness checks for a quorum after the faults have ended. */

/** How soon after the last fault a KRaft leader must be elected and commit a record. */
const LED_MS_MAX = 10_000
const CAUGHT_UP_MS_MAX = 30_000
/** How soon an isolated leader must resign: one and a half fetch timeouts, plus time for messages in flight. */
const SILENT_LEADER_MS_MAX = 3500

/**
 * Whether the quorum has a leader that a majority of the voters follows and that has committed a record in its own
 * epoch.
 */
function isLed({ leader, replicas }: MemoryQuorum): boolean {
  if (leader === undefined) return false
  const { epoch, highWatermark, role, voters: history } = leader.state
  const { voters } = latestVoters(history)
  if (role.name !== 'leader' || highWatermark <= role.epochStartOffset) return false
  const led = replicas.filter(
    ({ config, isRunning, state }) =>
      isRunning && hasVote(voters, config.self) && state.epoch === epoch && state.leaderId >= 0,
  )
  return hasVote(voters, leader.config.self) && isMajority(led.length, voters)
}

function waitForLeader(quorum: MemoryQuorum, since: string): void {
  if (quorum.run(LED_MS_MAX, () => isLed(quorum))) return
  throw new Error(`no leader ${LED_MS_MAX} ms after ${since}`)
}

/**
 * Checks that, after the injected faults end, a leader is elected soon and its records are committed on all
 * replicas.
 */
export function recover(quorum: MemoryQuorum): void {
  waitForLeader(quorum, 'the last fault')
  let [end, epoch] = [0, -1]
  const isEverywhere = (): boolean => {
    const { leader } = quorum
    if (leader !== undefined && leader.state.epoch > epoch && leader.append('last')) {
      epoch = leader.state.epoch
      end = leader.log.end
    }
    return epoch >= 0 && quorum.replicas.every(({ state }) => state.highWatermark >= end)
  }
  if (quorum.run(CAUGHT_UP_MS_MAX, isEverywhere)) return
  const found = quorum.replicas.map(
    ({ name, state }) => `${name} ${state.role.name} ${state.epoch} ${state.highWatermark}`,
  )
  throw new Error(`not all replicas have ${end} records committed: ${found.join(', ')}`)
}

/** Injects one more fault into a healthy quorum and checks that it causes no unnecessary election. */
export function happenOnce(quorum: MemoryQuorum): void {
  quorum.run(5000)
  waitForLeader(quorum, 'the quorum was healthy')
  const leader = quorum.leader!
  const happens = quorum.random.integer(4)
  if (happens === 0) stallAllReplicas(quorum, leader)
  else if (happens === 1) isolateLeader(quorum, leader)
  else guestLeavesAndComesBack(quorum, leader)
}

function expectToLead(leader: MemoryReplica, epoch: number, until: string): void {
  if (leader.state.role.name === 'leader' && leader.state.epoch === epoch) return
  throw new Error(`${leader.name} lost leadership when ${until}`)
}

/**
 * Checks that the leader keeps its epoch when another replica leaves and returns, as long as a majority can still
 * reach the leader.
 */
function guestLeavesAndComesBack(quorum: MemoryQuorum, leader: MemoryReplica): void {
  const { invariants, random, replicas } = quorum
  const { epoch } = leader.state
  const guest = random.pick(replicas)
  if (guest === leader || !isMajorityLeft(quorum, invariants.committedVoters, guest)) return
  const paths = replicas.flatMap(({ name }) => [`${name}>${guest.name}`, `${guest.name}>${name}`])
  const leaves = random.integer(5)
  if (leaves === 0) quorum.stop(guest)
  if (leaves === 1) quorum.freeze(guest)
  if (leaves === 2) isolate(quorum, guest)
  if (leaves > 2) quorum.cuts.add(random.pick(paths))
  quorum.run(random.fraction() * 10_000)
  quorum.cuts.clear()
  quorum.thaw(guest)
  quorum.start(guest)
  quorum.run(8000)
  expectToLead(leader, epoch, `${guest.name} came back`)
}

/**
 * Stalls all replicas at once, and checks that no election follows, since messages sent before the stall are still
 * waiting in the sockets.
 */
function stallAllReplicas(quorum: MemoryQuorum, leader: MemoryReplica): void {
  const { epoch } = leader.state
  for (const replica of quorum.replicas) quorum.freeze(replica)
  quorum.run(1000 + quorum.random.fraction() * 5000)
  for (const replica of quorum.replicas) quorum.thaw(replica)
  quorum.run(8000)
  expectToLead(leader, epoch, 'all replicas stalled')
}

/** Isolates the leader, and checks that it resigns soon and that the other voters elect a new one. */
function isolateLeader(quorum: MemoryQuorum, leader: MemoryReplica): void {
  const { committedVoters } = quorum.invariants
  if (committedVoters.length === 1) return
  isolate(quorum, leader)
  quorum.run(SILENT_LEADER_MS_MAX)
  if (leader.state.role.name === 'leader') {
    throw new Error(`${leader.name} still leads ${SILENT_LEADER_MS_MAX} ms after it was isolated`)
  }
  if (isMajorityLeft(quorum, committedVoters, leader))
    waitForLeader(quorum, 'the leader was isolated')
  quorum.cuts.clear()
  quorum.run(3000)
}
