import type { SimulationSettings } from '@samsa/testkit'
import { checkHistory, describe, type HistoryReport } from '@samsa/testkit/history'
import type { ClusterClient } from './cluster-client.ts'
import { ClusterWorld } from './cluster-world.ts'
import { harmNobody, harmOneByOne, killCoordinator, nag, restartInTurn } from './faults.ts'
import { assignmentOf, keepMoving } from './moves.ts'
import { OffsetWatch } from './offset-watch.ts'
import { BATCH_BYTES_MAX, PARTITIONS, producing, TOPIC } from './producing.ts'
import { auditing, following, GROUP, inGroup } from './reading.ts'
import { compareReplicas, ensurePlaced } from './replicas.ts'

const FAULTS_MS = 30_000
const START_MS_MAX = 60_000
const PROGRESS_MS_MAX = 60_000
const RUN_MS_MAX = 1_800_000
/** Of each kind of anomaly so many are shown. */
const SHOWN_MAX = 2

/** Much happens while something is on its way to one of these. */
const slowDisks: Partial<SimulationSettings> = {
  diskReadUs: { low: 200, high: 5000 },
  diskWriteUs: { low: 100, high: 10_000 },
  diskSyncUs: { low: 1000, high: 100_000 },
  diskMetadataUs: { low: 200, high: 5000 },
}
const slowLinks: Partial<SimulationSettings> = { netLatencyUs: { low: 200, high: 60_000 } }

export interface SurviveOptions {
  readonly nodes: number
  readonly hasMoves?: boolean | undefined
  readonly say?: (line: string) => void
}

export function worldOf(
  seed: number,
  { hasMoves = false, nodes, say }: SurviveOptions,
): ClusterWorld {
  const settings = { ...(seed % 4 === 1 && slowDisks), ...(seed % 5 === 2 && slowLinks) }
  const isCalm = nodes > 1 && seed % 8 === 3
  return new ClusterWorld({ seed, nodes, isCalm, hasMoves, settings, say })
}

/** The life of a cluster: faults, then healing. Throws what was broken. */
export async function survive(world: ClusterWorld): Promise<HistoryReport> {
  let stuck: Error | undefined
  try {
    await world.simulation.complete(() => live(world), RUN_MS_MAX)
  } catch (error) {
    stuck = error as Error
  }
  // Who does not get on may have been told wrong things before.
  const report = checkHistory(world.history)
  const anomalies = describe(report, (place) => world.history[place], SHOWN_MAX)
  if (stuck === undefined && anomalies.length === 0) {
    compareReplicas(world.nodes)
    return report
  }
  const what = [...(stuck === undefined ? [] : [stuck.message]), ...anomalies].join('\n')
  throw new Error(what, { cause: stuck })
}

async function live(world: ClusterWorld): Promise<void> {
  for (const node of world.nodes) await node.format()
  for (const node of world.nodes) node.start()
  await world.whole('after its start', START_MS_MAX)
  await world.admin.createTopic({
    name: TOPIC,
    partitions: PARTITIONS,
    replicationFactor: world.nodes.length,
    configs: { 'max.message.bytes': `${BATCH_BYTES_MAX}` },
  })
  if (world.isCalm) await harmNobody(world)
  /** When what was acknowledged last had been sent, by producer. */
  const progress = new Map<string, number>()
  const producers = ([-1, -1, 1] as const).map((acks, index) => {
    const name = `producer${index + 1}`
    return world.client(
      name,
      producing(acks, (sentAtMs) => void progress.set(name, sentAtMs)),
    )
  })
  const members = [1, 2].map((number) => world.client(`member${number}`, inGroup))
  const readers = [...members, world.client('follower', following)]
  const watch = new OffsetWatch(world)
  const watcher = world.client('watcher', (life) => watch.run(life))
  let isOver = false
  const moving = world.hasMoves ? keepMoving(world, () => isOver) : undefined
  moving?.catch((error: unknown) => world.fail(error as Error))
  if (world.isCalm) await restartInTurn(world)
  else {
    nag(world, [...producers, ...readers], () => isOver)
    await harmOneByOne(world, FAULTS_MS)
    isOver = true
    await killCoordinator(world, watch)
  }
  isOver = true
  if (moving !== undefined) await moving
  world.tell('nothing fails any more')
  await proceed(world, producers, progress)
  await Promise.all(producers.map((producer) => producer.finish()))
  if (world.isCalm) ensureNothingFailed(world)
  world.tell('all is written')
  await consumeAll(world)
  await Promise.all([...readers, watcher].map((reader) => reader.finish()))
  await world.client('auditor', auditing).finish()
  world.tell('all is read')
  const assignment = world.hasMoves ? await assignmentOf(world) : undefined
  world.close()
  for (const node of world.nodes) await node.stop()
  if (assignment !== undefined) ensurePlaced(world.nodes, assignment)
}

/** Whoever produces gets on, those too that come back only now. */
async function proceed(
  world: ClusterWorld,
  producers: readonly ClusterClient[],
  progress: ReadonlyMap<string, number>,
): Promise<void> {
  const healedMs = world.simulation.nowMs
  await world.eventually('all producers get on', PROGRESS_MS_MAX, () => {
    const stuck = producers.filter(({ name }) => (progress.get(name) ?? -1) < healedMs)
    return stuck.length === 0 ? undefined : `${stuck.map(({ name }) => name).join()} wait`
  })
}

/** Nodes that are stopped in order cost no client anything. */
function ensureNothingFailed({ history }: ClusterWorld): void {
  const failed = history.filter(({ kind }) => kind === 'unknown')
  if (failed.length > 0) {
    throw new Error(`${failed.length} records were not written while nodes were restarted in turn`)
  }
}

/** The group comes to the end of all partitions, and says so. */
async function consumeAll(world: ClusterWorld): Promise<void> {
  await world.eventually('the group has read everything', PROGRESS_MS_MAX, async () => {
    const lags = (await world.admin.groupLag([GROUP])).get(GROUP)
    if (lags?.ok !== true) return `its offsets are not known: ${lags?.failure.message}`
    const behind = lags.value.filter(({ lag }) => lag !== 0)
    if (behind.length === 0 && lags.value.length === PARTITIONS) return undefined
    return `it is behind in ${behind.map(({ lag, partition }) => `${partition} by ${lag}`).join()}`
  })
}
