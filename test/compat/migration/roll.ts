import { activeController, leadBy, whenWhole } from './cluster-admin.ts'
import { changeTopicThrough } from './forwarding.ts'
import type { Load } from './load.ts'
import type { MixedCluster, Program, Seat } from './mixed-cluster.ts'
import {
  lowerFeatures,
  raiseFeatures,
  type Scene,
  type Step,
  turnNode,
  underLoad,
} from './steps.ts'

/** Who follows a leader is chance: one in two, at worst. */
const ELECTIONS_MAX = 30

/** Every node becomes Samsa, and then Apache Kafka again. */
export const roll: Scene = (cluster, step) =>
  underLoad(cluster, step, async (load) => {
    await lowerFeatures(cluster, step)
    for (const program of ['Samsa', 'Apache'] as const) {
      for (;;) {
        const seat = await nextSeat(cluster, program)
        if (seat === undefined) break
        await turnNode(cluster, step, seat.id, program)
        await tryStage(cluster, step, load, seat)
      }
    }
    await raiseFeatures(cluster, step)
  })

/** Controllers before brokers, and the active one first: it has the most to hand over. */
async function nextSeat(cluster: MixedCluster, program: Program): Promise<Seat | undefined> {
  const seats = [await activeController(cluster.controllers), ...cluster.seats]
  return seats.find(({ id }) => cluster.programOf(id) !== program)
}

async function tryStage(
  cluster: MixedCluster,
  step: Step,
  load: Load,
  turned: Seat,
): Promise<void> {
  if (turned.isController && oneOfEach(cluster, cluster.controllers).length > 1) {
    await step('  the quorum passes, topics change', () => passQuorum(cluster))
  } else {
    await step('  topics change', () => changeTopics(cluster))
  }
  if (turned.isBroker) await step('  partitions pass', () => passPartitions(cluster, load))
  else await load.whenProgressed()
}

/** A node of each program that runs one of these. */
function oneOfEach(cluster: MixedCluster, seats: readonly Seat[]): readonly Seat[] {
  return [...new Map(seats.map((seat) => [cluster.programOf(seat.id), seat])).values()]
}

async function changeTopics(cluster: MixedCluster): Promise<string> {
  const brokers = oneOfEach(cluster, cluster.brokers)
  for (const broker of brokers) await changeTopicThrough(cluster, broker, `through-${broker.id}`)
  return `through ${brokers.map(({ id }) => cluster.programOf(id)).join(' and ')}`
}

/** Until each program has taken over from the other; topics change under each of them. */
async function passQuorum(cluster: MixedCluster): Promise<string> {
  let leader = await activeController(cluster.controllers)
  const leaders = [cluster.programOf(leader.id)]
  for (let passes = 0; passes < 2;) {
    if (leaders.length > ELECTIONS_MAX) throw new Error(`only these have led: ${leaders.join(' ')}`)
    await depose(cluster, leader)
    await whenWhole(cluster)
    leader = await activeController(cluster.controllers)
    leaders.push(cluster.programOf(leader.id))
    if (leaders.at(-1) === leaders.at(-2)) continue
    passes++
    await changeTopics(cluster)
  }
  return leaders.join(' > ')
}

/** Samsa is restarted, and so resigns. A JVM takes long to start: it is frozen, and resigns when it is replaced. */
async function depose(cluster: MixedCluster, { id }: Seat): Promise<void> {
  const others = cluster.controllers.filter((seat) => seat.id !== id)
  if (cluster.programOf(id) === 'Apache')
    return cluster.whileFrozen(id, () => activeController(others))
  await cluster.stop(id)
  await cluster.start(id, 'Samsa')
}

/** All partitions, the group's too, go from one program to the other and back; clients go on under each leader. */
async function passPartitions(cluster: MixedCluster, load: Load): Promise<string> {
  const [one, other] = oneOfEach(cluster, cluster.brokers)
  const leaders = other === undefined ? [one!] : [one!, other, one!]
  for (const { id } of leaders) {
    await leadBy(cluster, id)
    await load.whenGoingOnUnder(cluster.programOf(id))
  }
  return leaders.map(({ id }) => cluster.programOf(id)).join(' > ')
}
