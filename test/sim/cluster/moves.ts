import { ClientError, type NewReassignment } from '@samsa/client'
import { ErrorCode } from '@samsa/protocol'
import type { ClusterWorld } from './cluster-world.ts'

const PAUSE_MS_MAX = 4000
/** Long enough for some moves to end, and too short for others. */
const SECOND_THOUGHT_MS_MAX = 150
const SETTLED_MS_MAX = 120_000
/** A power cut may cost one replica what it has not synced. */
const REPLICAS_MIN = 2

/** The move has ended meanwhile, or only its new replicas are in sync. */
const cancelRefusals: ReadonlySet<number | undefined> = new Set([
  ErrorCode.NO_REASSIGNMENT_IN_PROGRESS,
  ErrorCode.INVALID_REPLICA_ASSIGNMENT,
])

/** Replicas by the names of their partitions. */
export type Assignment = ReadonlyMap<string, readonly number[]>

/**
 * Until `isOver`, partitions of all topics go to any two nodes or more, whatever else happens. Some moves are
 * cancelled, replaced or undone at once. Resolves when none is under way any more.
 */
export async function keepMoving(world: ClusterWorld, isOver: () => boolean): Promise<void> {
  const { admin, operator, simulation } = world
  const random = simulation.random('moves')
  while (!isOver()) {
    await operator.pass(random.integer(PAUSE_MS_MAX))
    await moveSome(world, random).catch((error: unknown) => {
      if (!(error instanceof ClientError) || error.code !== 'CLIENT_TIMED_OUT') throw error
      world.saw('a move is asked for, and nobody answers')
    })
  }
  await world.eventually('all moves have ended', SETTLED_MS_MAX, async () => {
    const moving = await admin.listPartitionReassignments().catch(String)
    return moving.length === 0 ? undefined : JSON.stringify(moving)
  })
  await world.whole('after all moves', SETTLED_MS_MAX)
}

export async function assignmentOf(world: ClusterWorld): Promise<Assignment> {
  const places = await placesOf(world)
  return new Map(places.map((it) => [`${it.topic}-${it.partition}`, it.replicas]))
}

async function placesOf({ admin }: ClusterWorld) {
  return (await admin.listTopics()).flatMap(({ name: topic, partitions }) =>
    partitions.map(({ partition, replicas }) => ({ topic, partition, replicas })),
  )
}

async function moveSome(world: ClusterWorld, random: ClusterWorld['random']): Promise<void> {
  const chosen = (await placesOf(world)).filter(() => random.chance(0.5))
  // Where no write may fail, one replica has to be spare while its node restarts.
  const replicasMin = world.isCalm ? REPLICAS_MIN + 1 : REPLICAS_MIN
  const anywhere = (): NewReassignment[] =>
    chosen.map((place) => {
      const ids = world.nodes.map(({ id }) => id)
      const length = random.between(Math.min(replicasMin, ids.length), ids.length)
      const replicas = Array.from({ length }, () => ids.splice(random.integer(ids.length), 1)[0]!)
      return { ...place, replicas }
    })
  await order(world, 'begun', anywhere())
  await world.operator.pass(random.integer(SECOND_THOUGHT_MS_MAX))
  const cancels = chosen.map((place) => ({ ...place, replicas: null }))
  if (random.chance(0.25)) await order(world, 'cancelled', cancels)
  if (random.chance(0.25)) await order(world, 'replaced', anywhere())
  if (random.chance(0.25)) await order(world, 'undone', chosen)
}

async function order(
  world: ClusterWorld,
  what: string,
  moves: readonly NewReassignment[],
): Promise<void> {
  world.tell(`moves are ${what}: ${JSON.stringify(moves.map(Object.values))}`)
  const outcomes = await world.admin.alterPartitionReassignments(moves)
  for (const [index, outcome] of outcomes.entries()) {
    if (outcome.ok) world.saw(`a move is ${what}`)
    else if (moves[index]!.replicas !== null || !cancelRefusals.has(outcome.failure.errorCode)) {
      throw outcome.failure
    }
  }
}
