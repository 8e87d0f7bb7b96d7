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

/** Elections are random: at worst, the other program wins one in two. */
const ELECTIONS_MAX = 30

/** Switches every node to Samsa, one at a time, and then back to Apache Kafka. */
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

/**
 * Picks the next node to switch: controllers before brokers, and the active controller first, because it has the
 * most state to hand over.
 */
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
    await step('  controller failover and topic changes', () => passQuorum(cluster))
  } else {
    await step('  topic changes', () => changeTopics(cluster))
  }
  if (turned.isBroker) await step('  partition leader changes', () => passPartitions(cluster, load))
  else await load.whenProgressed()
}

/** Returns one of the given nodes for each program that is running on them. */
function oneOfEach(cluster: MixedCluster, seats: readonly Seat[]): readonly Seat[] {
  return [...new Map(seats.map((seat) => [cluster.programOf(seat.id), seat])).values()]
}

async function changeTopics(cluster: MixedCluster): Promise<string> {
  const brokers = oneOfEach(cluster, cluster.brokers)
  for (const broker of brokers) await changeTopicThrough(cluster, broker, `through-${broker.id}`)
  return `through ${brokers.map(({ id }) => cluster.programOf(id)).join(' and ')}`
}

/** Forces elections until each program has taken over from the other, and changes topics under each. */
async function passQuorum(cluster: MixedCluster): Promise<string> {
  let leader = await activeController(cluster.controllers)
  const leaders = [cluster.programOf(leader.id)]
  for (let passes = 0; passes < 2;) {
    if (leaders.length > ELECTIONS_MAX)
      throw new Error(
        `too many elections without a failover in both directions; the leaders were: ${leaders.join(' ')}`,
      )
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

/**
 * Forces the active controller to resign. Samsa is restarted. Apache Kafka starts slowly, so it is frozen until
 * another controller is elected.
 */
async function depose(cluster: MixedCluster, { id }: Seat): Promise<void> {
  const others = cluster.controllers.filter((seat) => seat.id !== id)
  if (cluster.programOf(id) === 'Apache')
    return cluster.whileFrozen(id, () => activeController(others))
  await cluster.stop(id)
  await cluster.start(id, 'Samsa')
}

/**
 * Moves the leadership of all partitions, including `__consumer_offsets`, to the other program and back. Clients
 * must make progress under each leader.
 */
async function passPartitions(cluster: MixedCluster, load: Load): Promise<string> {
  const [one, other] = oneOfEach(cluster, cluster.brokers)
  const leaders = other === undefined ? [one!] : [one!, other, one!]
  for (const { id } of leaders) {
    await leadBy(cluster, id)
    await load.whenGoingOnUnder(cluster.programOf(id))
  }
  return leaders.map(({ id }) => cluster.programOf(id)).join(' > ')
}
