/** The time until an empty broker is in the ISR of a large topic, before and after that topic is tiered. */
import { readdir } from 'node:fs/promises'
import { valueOf } from '@samsa/client'
import { eventually } from '@samsa/test/eventually'
import { OPERATION_MS_MAX } from '../cluster/clients.ts'
import { type BenchCluster, startSamsaCluster, withCleanUp } from '../cluster/clusters.ts'
import { formatRow, type Row } from '../connect/rows.ts'
import { flushDisk } from '../loads/load-side.ts'
import { measureDirectory } from '../loads/retention.ts'
import { type FilledTopic, SOURCE_ID, withFilledTopic } from '../operations/reassignment.ts'
import { progress } from '../progress.ts'
import type { TieredPlan } from './plan.ts'
import { waitForLocalStart } from './remote-topic.ts'
import { openStore, type Removable, removeInTurn } from './stores.ts'

const PARTITIONS = 4
/** Each partition keeps one or two segments locally, as one with a day of local and two months of total retention. */
const SEGMENTS_PER_PARTITION = 50

interface Join {
  readonly seconds: number
  readonly copiedMegabytes: number
}

export async function measureJoin(plan: TieredPlan): Promise<readonly Row[]> {
  const rows: Row[] = []
  const segmentBytes = Math.ceil(
    Math.max(plan.joinBytes / PARTITIONS / SEGMENTS_PER_PARTITION, 2 ** 20),
  )
  await withCleanUp<Removable>(async (started) => {
    const store = await openStore('folder')
    const starting = startSamsaCluster(plan.profileDirectory, store.settings)
    started.push(removeInTurn(() => starting.then((cluster) => cluster.remove()), store))
    const cluster = await starting
    const measure = async (filled: FilledTopic): Promise<void> => {
      const plain = await joinAndLeave(cluster, filled, 1)
      await enableTiering(filled, segmentBytes)
      const tiered = await joinAndLeave(cluster, filled, 2)
      const what = `An empty broker joins the ISR of ${plan.joinBytes / 1e9} GB`
      const pairOf = (key: keyof Join) => ({ samsa: tiered[key], apache: plain[key] })
      rows.push(
        formatRow(`${what}: s`, pairOf('seconds'), ['≤', 0.1]),
        formatRow(`${what}: MB copied`, pairOf('copiedMegabytes')),
      )
    }
    progress('join: filling the topic')
    const size = { partitions: PARTITIONS, bytes: plan.joinBytes }
    await withFilledTopic(cluster, size, measure, { 'segment.bytes': String(segmentBytes) })
  })
  return rows
}

/** Adds a replica of every partition on this broker, and removes it again to free the disk. */
async function joinAndLeave(
  { dataDirectories }: BenchCluster,
  { admin, topic }: FilledTopic,
  brokerId: number,
): Promise<Join> {
  const directory = dataDirectories[brokerId - 1]!
  const reassign = async (replicas: readonly number[]): Promise<void> => {
    const moves = topic.partitions.map(({ partition }) => ({
      topic: topic.name,
      partition,
      replicas,
    }))
    for (const outcome of await admin.alterPartitionReassignments(moves)) valueOf(outcome)
    // A reassignment ends when its new replicas are in the ISR.
    const isDone = async () => (await admin.listPartitionReassignments()).length === 0 || undefined
    await eventually('the reassignment is complete', isDone, OPERATION_MS_MAX)
  }
  await flushDisk(directory)
  const [bytesBefore, beganMs] = [await measureDirectory(directory), performance.now()]
  await reassign([SOURCE_ID, brokerId])
  const seconds = (performance.now() - beganMs) / 1000
  const copiedMegabytes = ((await measureDirectory(directory)) - bytesBefore) / 1e6
  progress(`join: broker ${brokerId} is in the ISR after ${seconds.toFixed(1)} s`)
  await reassign([SOURCE_ID])
  const isDeleted = async () =>
    (await readdir(directory)).every((name) => !name.startsWith(topic.name)) || undefined
  await eventually(`broker ${brokerId} has deleted its replicas`, isDeleted, OPERATION_MS_MAX)
  return { seconds, copiedMegabytes }
}

async function enableTiering(
  { admin, bytes, topic: { name } }: FilledTopic,
  segmentBytes: number,
): Promise<void> {
  progress('join: uploading the topic')
  const set = { 'remote.storage.enable': 'true', 'local.retention.bytes': String(segmentBytes) }
  for (const outcome of await admin.alterConfigs([{ type: 'topic', name, set }])) valueOf(outcome)
  const end = await admin.endOffset({ topic: name, partition: 0 })
  const localShare = (2 * segmentBytes * PARTITIONS) / bytes
  await waitForLocalStart(admin, name, PARTITIONS, Math.floor(end * (1 - localShare)))
}
