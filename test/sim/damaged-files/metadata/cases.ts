import { Simulation, type VolumeImage } from '@samsa/testkit'
import type { Outcome, RunnableCase } from '../cases.ts'
import { type Change, damages, type Files } from '../damages.ts'
import { metadataFileKinds } from '../metadata-kinds.table.ts'
import { layouts, METADATA, MetadataCluster } from './metadata-cluster.ts'

const SNAPSHOTS = 'metadata.log.max.record.bytes.between.snapshots=1500'
/** The log has no snapshot yet, has several, or has been deleted up to the only one. */
const histories: Readonly<Record<string, string>> = {
  young: '',
  snapshots: SNAPSHOTS,
  trimmed: `${SNAPSHOTS}\nmetadata.max.retention.bytes=1`,
}
const TOPICS = ['early', 'middle', 'late']

/** Each setup is a layout, a history and the way in which the damaged node stopped. */
export const metadataSetups: readonly string[] = Object.keys(layouts).flatMap((layout) =>
  Object.keys(histories).flatMap((history) =>
    ['clean', 'kill'].map((stop) => `${layout} ${history} ${stop}`),
  ),
)

interface Stopped {
  readonly images: readonly VolumeImage[]
  readonly files: Files
  readonly backup: Files
}

function createCluster(setup: string, seed: number): MetadataCluster {
  const [layout, history] = setup.split(' ')
  return new MetadataCluster(layouts[layout!]!, histories[history!], seed)
}

export async function listMetadataCases(setup: string, seed: number): Promise<RunnableCase[]> {
  const prepared = createCluster(setup, seed)
  const stopped = await prepared.simulation.complete(() => prepare(prepared, setup))
  const { files } = stopped
  const orders = prepared.layout.names.includes('c3') ? ['first', 'last'] : ['first']
  const isChange = ([path, bytes]: Change): boolean =>
    bytes === undefined || !files.has(path) || Buffer.compare(bytes, files.get(path)!) !== 0
  const simulation = new Simulation({ seed })
  return metadataFileKinds.flatMap(({ damages: wanted, name: kind, pattern }) => {
    const paths = [...files.keys()].filter((path) => pattern.test(path)).sort()
    const unitOf = (path: string): string => pattern.exec(path)!.groups?.['unit'] ?? path
    const units = [...Map.groupBy(paths, unitOf).values()]
    const backup = new Map([...stopped.backup].filter(([path]) => pattern.test(path)))
    const applying = damages.filter(
      ({ isOptional, name }) => units.length > 0 && (wanted?.includes(name) ?? isOptional !== true),
    )
    return applying.flatMap((damage) =>
      orders.flatMap((order) => {
        const name = `${setup} starts-${order} ${kind} ${damage.name}`
        const random = simulation.random(name)
        const changes = damage.changes({ units, files, backup, random }).filter(isChange)
        const run: RunnableCase['run'] = (say) => {
          // With the same seed, the nodes would generate the same IDs as before.
          const cluster = createCluster(setup, seed + 1)
          return cluster.simulation
            .complete(() => runCase(cluster, stopped, changes, order === 'first'))
            .finally(() => say?.([...changes.map(([path]) => path), ...cluster.logged].join('\n')))
        }
        return changes.length === 0 ? [] : { name, kind, damage: damage.name, run }
      }),
    )
  })
}

/** The backup is from before a dynamic quorum grew. Voter c3 misses the last topic, so only c1 and c2 have it. */
async function prepare(cluster: MetadataCluster, setup: string): Promise<Stopped> {
  const { names } = cluster.layout
  const victim = names[0]!
  await cluster.launch(...names)
  await cluster.writeTopic('early')
  await cluster.sleep(600)
  const backup = cluster.filesOf(victim)
  await cluster.grow()
  for (const name of names) {
    await cluster.stop(name)
    await cluster.launch(name)
  }
  await cluster.status()
  await cluster.writeTopic('middle')
  if (names.includes('c3')) await cluster.stop('c3')
  await cluster.writeTopic(
    'late',
    cluster.brokers.filter((name) => name !== 'c3'),
  )
  if (setup.endsWith('clean')) await cluster.stop(victim)
  for (const name of names) {
    if (cluster.simulation.host(name).state === 'running') cluster.kill(name)
  }
  const images = names.map((name) => cluster.volumeOf(name).image())
  const files = cluster.filesOf(victim)
  expectNone('verify fails without damage', await cluster.verify(victim))
  return { images, files, backup }
}

async function runCase(
  cluster: MetadataCluster,
  { backup, images }: Stopped,
  changes: readonly Change[],
  startsFirst: boolean,
): Promise<Outcome> {
  const { names } = cluster.layout
  const victim = names[0]!
  // Continue at a time after the cluster stopped.
  await cluster.sleep(120_000)
  for (const [index, name] of names.entries()) cluster.volumeOf(name).restore(images[index]!)
  cluster.change(victim, changes)
  const findings = await cluster.verify(victim)
  // The damaged voter and the outdated c3 are a majority, and get time to elect a leader without c2.
  const early = startsFirst ? names.filter((name) => name !== 'c2') : names.slice(1)
  const late = names.filter((name) => !early.includes(name))
  await Promise.all([
    cluster.launch(...early),
    cluster.sleep(late.length * 6000).then(() => cluster.launch(...late)),
  ])
  const isRefused = cluster.failures.has(victim)
  for (let tries = 0; tries < 10 && cluster.failures.has(victim); tries++) {
    const refusal = cluster.failures.get(victim)!
    cluster.logged.push(refusal.message)
    if (findings.length === 0) throw new Error(`verify passes, but: ${refusal.message}`)
    await followAdvice(cluster, refusal, backup)
    await cluster.launch(victim)
  }
  const isReported = await checkCluster(cluster)
  if (isReported && findings.length === 0) throw new Error('verify missed the loss')
  if (isRefused) return 'refused'
  return isReported ? 'reported' : 'intact'
}

/** Does what the error, or the table in "Damaged metadata files" of the manual, says. */
async function followAdvice(
  cluster: MetadataCluster,
  { message }: Error,
  backup: Files,
): Promise<void> {
  const { names } = cluster.layout
  const victim = names[0]!
  const files = cluster.filesOf(victim)
  const disposable = [...files.keys()].find(
    (path) => /(\.checkpoint|quorum-state)$/.test(path) && message.includes(path),
  )
  if (disposable !== undefined) return cluster.change(victim, [[disposable, undefined]])
  if (names.length > 1) return cluster.restoreMetadata(victim, new Map())
  if (!message.includes('To discard')) return cluster.restoreMetadata(victim, backup)
  cluster.change(victim, [[`${METADATA}/quorum-checkpoint`, undefined]])
  const [, size, segment] = /(?:delete|truncate -s (\d+)) (\/\S+\.log)/.exec(message) ?? []
  if (segment === undefined) return
  for (const path of files.keys()) {
    if (path.startsWith(METADATA) && path.endsWith('.log') && path >= segment) {
      cluster.change(victim, [[path, undefined]])
    }
  }
  if (size !== undefined) {
    cluster.change(victim, [[segment, files.get(segment)!.slice(0, Number(size))]])
  }
}

/** Returns whether the cluster reports a loss of metadata. */
async function checkCluster(cluster: MetadataCluster): Promise<boolean> {
  const { names } = cluster.layout
  const victim = names[0]!
  const failures = (): string[] => [...cluster.failures].map((failure) => failure.join(': '))
  expectNone('nodes failed', failures())
  const problems = await cluster.status()
  const isReported = problems.some((problem) => problem.includes('committed metadata is lost'))
  if (names.length > 1 || !isReported) {
    expectNone('topics are lost in silence', await cluster.findIncomplete(TOPICS))
    expectNone('status fails', problems)
  }
  await cluster.writeTopic('afterwards')
  expectNone('nodes failed', failures())
  await cluster.stop(victim)
  const stored = [...cluster.filesOf(cluster.brokers[0]!)].filter(
    ([path, bytes]) => path.endsWith('.log') && !path.includes('-delete') && bytes.length > 0,
  )
  const deleted = TOPICS.filter((name) => !stored.some(([path]) => path.includes(`/${name}-0`)))
  expectNone('partitions were deleted', deleted)
  const findings = await cluster.verify(victim)
  if (isReported && findings.length === 0) throw new Error('verify passes once the node has run')
  // A corrupt snapshot that the node does not need stays until retention deletes it.
  const isExpected = /\.checkpoint: |metadata-lost: /
  expectNone(
    'verify fails afterwards',
    findings.filter((finding) => !isExpected.test(finding)),
  )
  return isReported
}

function expectNone(what: string, found: readonly string[]): void {
  if (found.length > 0) throw new Error(`${what}: ${found.join('; ')}`)
}
