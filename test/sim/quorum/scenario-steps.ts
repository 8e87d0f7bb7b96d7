import { latestVoters, type Voter } from '@samsa/raft/core'
import { crashModes } from '@samsa/testkit'
import { pickNodes } from './heal.ts'
import type { QuorumNode } from './quorum-node.ts'
import type { QuorumWorld } from './quorum-world.ts'
import { addVoter, removeVoter } from './voter-changes.ts'

/** Duration of the fault phase of a quorum simulation. */

export const FAULTS_MS = 20_000

/** Applies a fault to the current KRaft leader every `everyMs` during the fault phase. */
export function toLeaders(
  world: QuorumWorld,
  everyMs: number,
  harm: (leader: QuorumNode) => void,
): void {
  world.every(everyMs, FAULTS_MS, () => {
    world.duringBurst(() => {
      const { leader } = world
      if (leader !== undefined) harm(leader)
    })
  })
}

/**
 * Makes metadata logs diverge over several epochs. Each KRaft leader can reach only one follower and is soon
 * killed. That follower then has records that no other node has. If it is elected, the same happens to it.
 */
export function limitLeadersToOneFollower(world: QuorumWorld): void {
  const cuts = world.simulation.network.newCuts()
  let last: QuorumNode | undefined
  world.every(20, FAULTS_MS, () => {
    const { leader, nodes, random } = world
    if (leader === undefined || leader === last) return
    last = leader
    const others = nodes.filter((node) => node !== leader)
    const friend = random.pick(others)
    cuts.heal()
    for (const other of others) {
      if (other === friend) continue
      cuts.cut(leader.name, other.name)
      cuts.cut(other.name, leader.name)
    }
    world.after(1000, () => {
      cuts.heal()
      world.restart(leader, 'process', 6000)
    })
  })
}

/**
 * Requests a voter change, and kills the KRaft leader after it has appended the change but before the change is
 * committed.
 */
export function killInVoterChange(world: QuorumWorld, leader: QuorumNode): void {
  const node = world.random.pick(world.nodes)
  if (world.random.chance(0.5)) addVoter(world, node)
  else removeVoter(world, node)
  let isOver = false
  world.every(0.5, 100, () => {
    if (isOver || !leader.isLeading) return
    const { highWatermark, voters } = leader.raft!.state
    if (latestVoters(voters).offset < highWatermark) return
    isOver = true
    world.coverage.countEvent('a leader is killed during an uncommitted voter change')
    world.restartNow(leader, 'process', 3000)
  })
}

/** Kills all nodes. A bare majority restarts long before the others, and must make progress alone. */
export function killAll(world: QuorumWorld): void {
  const { firstVoters, history, nodes, random } = world
  const first = pickNodes(firstVoters, Math.floor(firstVoters.length / 2) + 1, random)
  for (const node of nodes) {
    const mode = random.chance(0.5) ? random.pick(crashModes) : 'process'
    world.restartNow(node, mode, first.includes(node) ? 1000 : 11_000)
  }
  const before = history.records
  world.after(10_000, () => {
    if (history.records > before) world.coverage.countEvent('a bare majority commits by itself')
  })
}

const LEADERLESS_MS_MAX = 1000

/**
 * Shuts the nodes down cleanly, one at a time. A leader must hand over, so that the others need not wait for a
 * timeout.
 */
export function stopOneByOne(world: QuorumWorld): void {
  world.nodes.forEach((node, index) => {
    world.after(4000 + index * 2500, () => {
      world.stopCleanly(node, 1500)
      world.after(LEADERLESS_MS_MAX, () => {
        if (world.leader === undefined)
          throw new Error(`the quorum has had no leader since ${node.name} stopped`)
      })
    })
  })
}

/**
 * Changes node addresses one at a time, each once the previous change is committed. One node may be down meanwhile,
 * and gets the new addresses in its config when it restarts.
 */
export function changeAddressesOneByOne(world: QuorumWorld): void {
  const { nodes, random } = world
  world.every(1000, FAULTS_MS, () => {
    const { leader } = world
    if (leader === undefined || !hasAddresses(world, leader)) return
    const running = nodes.filter(({ isRunning }) => isRunning)
    if (running.length < nodes.length) return world.changeAddress(random.pick(running))
    if (random.chance(0.5))
      return world.changeAddress(random.chance(0.5) ? leader : random.pick(nodes))
    world.restartNow(random.pick(nodes), 'process', 6000)
  })
}

/** Whether the current addresses of all voters are committed. */
function hasAddresses({ nodes }: QuorumWorld, { raft }: QuorumNode): boolean {
  const { highWatermark, voters: history } = raft!.state
  const { offset, voters } = latestVoters(history)
  const isThere = ({ endpoints, id }: Voter): boolean =>
    endpoints.some(({ port }) => nodes.some((node) => node.id === id && node.port === port))
  return offset < highWatermark && voters.every(isThere)
}

/** Runs an action, and checks that it does not cause a KRaft election. */
function expectNoElection(world: QuorumWorld, happen: (leader: QuorumNode) => void): void {
  world.after(6000, () => {
    const { leader } = world
    if (leader === undefined) throw new Error('the quorum has no leader after 6 s without faults')
    const { epoch } = leader.raft!.state
    happen(leader)
    world.after(13_000, () => {
      const now = world.leader?.raft?.state.epoch
      if (now !== epoch)
        throw new Error(`unnecessary election: the epoch changed from ${epoch} to ${now}`)
    })
  })
}

/** Freezes all replicas for two seconds, as when their shared machine pauses. This must not cause an election. */
export function stallTogether(world: QuorumWorld): void {
  expectNoElection(world, () => {
    for (const { host } of world.nodes) host.freeze(2000 + world.random.fraction() * 50)
  })
}

/** Disconnects a follower for a while. Its return must not cause an election. */
export function loseFollower(world: QuorumWorld): void {
  const { network } = world.simulation
  expectNoElection(world, (leader) => {
    const follower = world.random.pick(world.nodes.filter((node) => node !== leader))
    if (world.random.chance(0.5)) network.isolate(follower.name)
    else network.cut(leader.name, follower.name)
    world.after(8000, () => network.heal())
  })
}

/**
 * Wipes the static voters' disks one at a time. Before each wipe, waits until all voters have flushed every
 * committed record. A wiped voter keeps its node ID, so the others still accept it.
 */
export function replaceDisks(world: QuorumWorld): void {
  const { firstVoters, history, random } = world
  let disks = 0
  const hasAll = ({ isRunning, log, raft }: QuorumNode): boolean =>
    isRunning && raft!.state.newLog === null && log!.recoveryPoint >= history.end
  world.every(500, FAULTS_MS, () => {
    if (history.end === 0 || !firstVoters.every(hasAll)) return
    const node = random.pick(firstVoters)
    world.kill(node, 'process')
    world.wipe(node, ++disks)
    world.coverage.countEvent('a static voter loses its disk')
    world.after(random.fraction() * 1000, () => {
      if (node.host.state !== 'running') world.start(node)
    })
  })
}
