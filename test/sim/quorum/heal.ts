import { offset } from '@samsa/base'
import { votersBelow } from '@samsa/raft/core'
import type { QuorumNode } from './quorum-node.ts'
import type { QuorumWorld } from './quorum-world.ts'

const HEAL_MS_MAX = 60_000

/**
 * Ends all faults and checks liveness: a leader must be elected soon, and every replica must get all committed
 * records and a new one. In half of the runs, a bare majority must first make progress alone.
 */
export async function healAndProgress(world: QuorumWorld): Promise<void> {
  const { history, nodes, random, simulation } = world
  simulation.network.heal()
  for (const node of nodes) {
    world.disks.repair(node)
    if (node.host.state !== 'running') world.start(node)
  }
  world.every(500, 3 * HEAL_MS_MAX, () => world.append())
  // Wait for frozen nodes to resume. The other nodes keep running meanwhile.
  await world.run(HEAL_MS_MAX, () => nodes.every(({ host }) => !host.isFrozen))
  if (world.hasStaticVoters && random.chance(0.5)) await progressOfMajority(world)
  const before = history.records
  const isEverywhere = (): boolean =>
    history.records > before &&
    nodes.every(
      ({ hasNotifiedLeader, raft }) =>
        raft !== undefined && raft.highWatermark() >= history.end && hasNotifiedLeader,
    )
  if (!(await world.run(HEAL_MS_MAX, isEverywhere))) throw noProgressError(world)
  for (const { name, raft } of nodes) {
    const { voters } = votersBelow(raft!.state.voters, offset(history.end))
    history.checkVoters(name, history.end, voters)
  }
}

async function progressOfMajority(world: QuorumWorld): Promise<void> {
  const { firstVoters, history, random, simulation } = world
  // Wait until all voters have caught up before isolating any. A voter with a replaced disk cannot stand in for the
  // others until it has copied the log.
  const haveCaughtUp = (): boolean => firstVoters.every(({ raft }) => raft?.state.newLog === null)
  if (!(await world.run(HEAL_MS_MAX, haveCaughtUp))) throw noProgressError(world)
  const lost = pickNodes(firstVoters, Math.ceil(firstVoters.length / 2) - 1, random)
  const cuts = simulation.network.newCuts()
  cuts.split(lost.map(({ name }) => name))
  const before = history.records
  if (!(await world.run(HEAL_MS_MAX, () => history.records > before))) throw noProgressError(world)
  cuts.heal()
}

export function pickNodes(
  nodes: readonly QuorumNode[],
  count: number,
  random: QuorumWorld['random'],
): readonly QuorumNode[] {
  const left = [...nodes]
  return Array.from({ length: count }, () => left.splice(random.integer(left.length), 1)[0]!)
}

function noProgressError({ history, nodes }: QuorumWorld): Error {
  const found = nodes.map(({ hasNotifiedLeader, name, raft }) => {
    if (raft === undefined) return `${name} has not started`
    const { epoch, highWatermark, isLogBusy, log, role } = raft.state
    const busy =
      (isLogBusy ? ', log busy' : '') +
      (hasNotifiedLeader ? '' : ', listeners not notified of the leader')
    return `${name} is ${role.name} in epoch ${epoch}, high watermark ${highWatermark}, log end ${log.endOffset}${busy}`
  })
  return new Error(
    `no progress ${HEAL_MS_MAX} ms after the last fault, with ${history.end} records committed: ${found.join('; ')}`,
  )
}
