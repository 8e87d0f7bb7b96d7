/**
 * Disks fill and are freed, under the default timeouts. While one node is full, writes and offset commits must resume
 * without it, and its other log directory must go on as before. Afterwards it must rejoin every ISR.
 */
import { buildBatch } from '@samsa/protocol'
import { measureWriteGapMs } from '../../support/write-gaps.ts'
import { SECOND_DIRECTORY, type SimNode } from '../support/sim-node.ts'
import { DATA, simulatedTools } from '../support/simulated-node.ts'
import type { ClusterWorld } from './cluster-world.ts'
import { HEALTHY_MS_MAX } from './faults.ts'

export const ONE_DATA_DISK: readonly string[] = [
  `log.dirs=${SECOND_DIRECTORY}`,
  `metadata.log.dir=${DATA}`,
]
export const WRITE_GAP_MS_MAX = 3500
const FILLER = '/filler'
/** Keeps a full volume large enough for its reserve, which is a share of its size. */
const FILLER_BYTES = 4_194_304
/** A full volume has up to this much free, which its reserves have released. */
const RESERVE_STEP_BYTES = 8192
const PROBE_MS = 4500
const COMMIT_MS_MAX = 20_000
const RETURN_MS_MAX = 10_000
const PROBED_TOPICS = ['triple', 'pair']

/** Crashes and preferred leader elections lose records with acks=1, as on Apache Kafka. A full disk alone must not. */
export const hasCrashes = (seed: number): boolean => seed % 2 === 0
export const hasSlowDisks = (seed: number): boolean => seed % 4 === 1
export const flushesEachMessage = (seed: number): boolean => seed % 7 === 0

export function fullDiskProperties(seed: number): readonly string[] {
  return [
    ...(seed % 3 === 0 ? [] : ONE_DATA_DISK),
    hasCrashes(seed)
      ? 'leader.imbalance.check.interval.seconds=3'
      : 'auto.leader.rebalance.enable=false',
  ]
}

/** Fills the disk of one log directory, and returns the function that frees it. */
export function fillDataDisk({ host }: SimNode, path: string = SECOND_DIRECTORY): () => void {
  const where = { path, times: Infinity }
  const fault = host.volume.inject({ operation: 'write', code: 'DISK_FULL', ...where })
  return () => fault.remove()
}

/** Fills the volume that has all directories, including the metadata log. */
export function fillVolume({ host: { volume } }: SimNode): () => void {
  const { sizeBytesMax } = volume
  volume.placeFile(FILLER, new Uint8Array(FILLER_BYTES))
  volume.sizeBytesMax = volume.usedBytes
  return () => {
    volume.removeFile(FILLER)
    volume.sizeBytesMax = sizeBytesMax
  }
}

const fills = {
  'a data disk fills': { fill: fillDataDisk, path: SECOND_DIRECTORY },
  'a disk with the metadata log fills': { fill: fillVolume, path: '' },
}

/** A second fault while a node is full. It returns the functions that free the disks that it has filled. */
type Complication = (world: ClusterWorld, full: SimNode) => Promise<readonly (() => void)[]>

async function fillOthers(world: ClusterWorld, others: readonly SimNode[]) {
  const frees = others.map((node) => world.random.pick(Object.values(fills)).fill(node))
  await world.operator.sleep(world.random.between(2000, 5000))
  for (const { name, leaderId } of await listPartitions(world, world.random.pick(world.nodes)))
    if (leaderId < 0) throw new Error(`${name} is offline, although its disks are only full`)
  return frees
}

async function restart(world: ClusterWorld, node: SimNode, how: 'process' | 'stop') {
  if (how === 'stop') await node.stop()
  else node.kill(how)
  await world.operator.sleep(world.random.integer(3000))
  node.start()
  await world.eventually(`${node.name} starts`, HEALTHY_MS_MAX, () =>
    node.isServing ? undefined : 'it is not serving',
  )
  await world.operator.sleep(world.random.integer(3000))
  return []
}

const othersOf = (world: ClusterWorld, full: SimNode): readonly SimNode[] =>
  world.nodes.filter((node) => node !== full)

const harmless: Readonly<Record<string, Complication>> = {
  'nothing else happens': () => Promise.resolve([]),
  'a second disk fills': (world, full) =>
    fillOthers(world, [world.random.pick(othersOf(world, full))]),
  'all disks fill': (world, full) => fillOthers(world, othersOf(world, full)),
}

const crashes: Readonly<Record<string, Complication>> = {
  'the full node is restarted': (world, full) => restart(world, full, 'stop'),
  'the full node is killed': (world, full) => restart(world, full, 'process'),
  'a node with room is killed': (world, full) =>
    restart(world, world.random.pick(othersOf(world, full)), 'process'),
  'the active controller is killed': async (world, full) =>
    restart(world, (await world.activeController()) ?? full, 'process'),
}

export const fullDiskEvents: readonly string[] = Object.keys({ ...fills, ...harmless, ...crashes })

export async function injectFullDisks(world: ClusterWorld, forMs: number): Promise<void> {
  const { nodes, operator, random, seed, simulation } = world
  const complications = Object.entries({ ...harmless, ...(hasCrashes(seed) && crashes) })
  await createTopics(world)
  for (const endMs = simulation.nowMs + forMs; simulation.nowMs < endMs;) {
    // A broker that has just restarted is late, and would not take over at once.
    await operator.sleep(random.between(2000, 3000))
    const node = random.pick(nodes)
    const [event, { fill, path }] = random.pick(Object.entries(fills))
    const [complication, complicate] = random.pick(complications)
    world.trace(`${node.name}: ${event}`)
    world.countEvent(event)
    const frees = [fill(node)]
    await ensureWritesResume(world, node)
    await ensureOnlyFullReplicasLeft(world, node, path).catch(async (error: unknown) => {
      // A full node deletes its old metadata snapshots. Its other log directory can use that space, and is then not full.
      const { volume } = node.host
      const freeBytes = volume.sizeBytesMax - volume.usedBytes
      if (fill !== fillVolume || freeBytes <= RESERVE_STEP_BYTES) throw error
      world.trace(`${node.name}: the ${freeBytes} bytes that it has freed are filled too`)
      volume.sizeBytesMax = volume.usedBytes
      await ensureWritesResume(world, node)
      await ensureOnlyFullReplicasLeft(world, node, path)
    })
    await awaitOffsetCommit(world)
    world.trace(complication)
    world.countEvent(complication)
    frees.push(...(await complicate(world, node)))
    world.trace('the disks are freed')
    for (const free of frees) free()
    const withinMs = complication in crashes ? HEALTHY_MS_MAX : RETURN_MS_MAX
    await world.awaitHealthy(`after ${node.name} was freed`, withinMs)
  }
}

async function createTopics(world: ClusterWorld): Promise<void> {
  const ids = world.nodes.map(({ id }) => id)
  const rotations = (count: number): number[][] =>
    ids.map((_, first) => [...ids, ...ids].slice(first, first + count))
  // The probes' records have the timestamp 0, and retention would keep replacing their segments.
  const configs = { 'retention.ms': '-1' }
  const lax = { ...configs, 'min.insync.replicas': '1' }
  await world.admin.createTopic({ name: 'triple', assignment: rotations(3), configs })
  await world.admin.createTopic({ name: 'pair', assignment: rotations(2), configs: lax })
  await world.admin.createTopic({ name: 'idle', assignment: rotations(3) })
  await awaitOffsetCommit(world)
  await world.awaitHealthy('before the first disk fills', HEALTHY_MS_MAX)
}

async function ensureWritesResume(world: ClusterWorld, full: SimNode): Promise<void> {
  const records = buildBatch(simulatedTools(), {}, [{ key: null, value: null, timestamp: 0 }])
  const bootstrap = othersOf(world, full)[0]!.address
  // With a flush for each message, slow disks cause gaps of up to the limit even while they have room.
  const usualGapMs =
    hasSlowDisks(world.seed) && flushesEachMessage(world.seed) ? WRITE_GAP_MS_MAX : 0
  const writer = { ...world.operator.options, bootstrap, records, forMs: usualGapMs + PROBE_MS }
  const probe = async (topic: string, partition: number): Promise<void> => {
    const gapMs = Math.round(await measureWriteGapMs({ ...writer, topic, partition }))
    if (gapMs > usualGapMs + WRITE_GAP_MS_MAX)
      throw new Error(`${topic}-${partition} took no write for ${gapMs} ms: ${full.name} is full`)
  }
  await Promise.all(
    PROBED_TOPICS.flatMap((topic) => world.nodes.map((_, partition) => probe(topic, partition))),
  )
}

/** Checks that the node is in the ISR of exactly those of its partitions that are not under `fullPath`. */
async function ensureOnlyFullReplicasLeft(
  world: ClusterWorld,
  node: SimNode,
  fullPath: string,
): Promise<void> {
  const paths = node.host.volume.filePaths().filter((path) => path.startsWith(fullPath))
  const partitions = await listPartitions(world, othersOf(world, node)[0]!)
  for (const { name, isrNodes, replicaNodes } of partitions) {
    const isFull = paths.some((path) => path.includes(`/${name}/`))
    if (replicaNodes.includes(node.id) && isFull === isrNodes.includes(node.id))
      throw new Error(
        `${name} has the ISR ${isrNodes.join()}, although its replica on ${node.name} ${isFull ? 'is full' : 'has room'}`,
      )
  }
}

function awaitOffsetCommit(world: ClusterWorld): Promise<void> {
  const from = world.history.length
  return world.eventually('the group commits', COMMIT_MS_MAX, () =>
    world.history.slice(from).some(({ kind }) => kind === 'committed') ? undefined : 'no commit',
  )
}

async function listPartitions(world: ClusterWorld, node: SimNode) {
  const { topics } = (await world.view.metadataOf(node))!
  return topics.flatMap(({ name, partitions }) =>
    partitions.map((partition) => ({ ...partition, name: `${name}-${partition.partitionIndex}` })),
  )
}
