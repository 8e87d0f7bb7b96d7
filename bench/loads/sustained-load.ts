/**
 * Produce loads in the state of a broker that has been running for long: data reaches the disk and retention deletes it.
 *
 * Linux starts write-back only when a tenth of memory is dirty, so a new topic that is deleted after a few seconds may
 * never be written. Here all rounds of a side share one full topic with small segments. A broker flushes each segment
 * that it rolls, and a round lasts for several rolls of every partition.
 */
import { setTimeout as delay } from 'node:timers/promises'
import type { Admin, ReplicaAssignment } from '@samsa/client'
import { assignToAllBrokers, createBenchTopic, whenInSync, withAdmin } from '../cluster/clients.ts'
import type { BenchCluster } from '../cluster/clusters.ts'
import { saturateLeaders } from '../cluster/leader-load.ts'
import type { ComparedBroker } from '../compare/compared-brokers.ts'
import { progress } from '../progress.ts'
import { BenchTopics } from '../saturate/bench-topics.ts'
import { measureClientLoad } from '../saturate/client-load.ts'
import { readDiskStats } from '../saturate/disk-stats.ts'
import type { LoadTiming, ShapeResult } from '../saturate/measure-loads.ts'
import { buildShapeBatch } from '../saturate/payload.ts'
import { produceFrame, sendRepeatedly } from '../saturate/produce-load.ts'
import { LOAD_DEFAULTS, prepareShape } from '../saturate/run-shape.ts'
import { PRODUCTION_SHAPE, REAL_SHAPE, SHAPES, type WorkloadShape } from '../saturate/shapes.ts'
import { type LoadTarget, securityOf } from '../saturate/target.ts'
import { CLUSTER_ASSIGNMENT, flushDisk, type LoadSide, waitForIdleDisk } from './load-side.ts'
import {
  buildRetentionConfigs,
  checkRetention,
  computeSegmentBytes,
  SEGMENTS_PER_PARTITION,
} from './retention.ts'

const RETENTION_CHECK_MS = 250
/** The server properties that a broker needs for a sustained load. */
export const SUSTAINED_SETTINGS: readonly string[] = [
  `log.retention.check.interval.ms=${RETENTION_CHECK_MS}`,
]

/** A slow side's round is extended until every partition has rolled about this many segments. */
const ROLLS_PER_ROUND_MIN = 2
const EXTENDED_SECONDS_MAX = 30
const FILL_SECONDS = { min: 0.5, max: 10 }
const IDLE_POLL_MS = 100
/** Limits the wait for an idle disk, which another program may be using. */
const IDLE_POLLS_MAX = 30

export async function openSustainedLoad(
  { bootstrap, dataDirectory, name, pid }: ComparedBroker,
  address: LoadTarget,
  shape: WorkloadShape,
  retainedBytes: number,
): Promise<LoadSide> {
  const topics = await BenchTopics.open(address)
  const configs = buildRetentionConfigs(retainedBytes, shape.partitions)
  const prepared = await prepareShape(shape, { ...LOAD_DEFAULTS, address, pid }, topics, configs)
  await staggerSegments(bootstrap, prepared.topic, retainedBytes)
  return sustain([dataDirectory], retainedBytes, {
    name,
    pids: [pid],
    run: (seconds, warmUpSeconds) => prepared.run({ seconds, warmUpSeconds }),
    close: async () => {
      await prepared.drop()
      topics.close()
      await waitForIdleDisk([dataDirectory])
    },
  })
}

/** The nodes of a cluster, or a single broker. */
type Nodes = Pick<BenchCluster, 'bootstrap' | 'dataDirectories' | 'name' | 'pids'>

/** Prepares acks=all produce rounds on a cluster, whose nodes together keep `retainedBytes`. */
export function openSustainedClusterLoad(cluster: Nodes, retainedBytes: number): Promise<LoadSide> {
  const pids = cluster.pids()
  return openReplicatedLoad(
    cluster,
    CLUSTER_ASSIGNMENT,
    retainedBytes / pids.length,
    async (admin, topic, timing) =>
      saturateLeaders(await whenInSync(admin, topic), admin, { ...timing, pids }),
  )
}

/** Prepares the load of a real cluster. Each node has a replica of every partition, and keeps `retainedBytes`. */
export async function openRealLoad(nodes: Nodes, retainedBytes: number): Promise<LoadSide> {
  const assignment = await assignToAllBrokers(
    nodes.bootstrap,
    nodes.pids().length,
    REAL_SHAPE.partitions,
  )
  return openReplicatedLoad(nodes, assignment, retainedBytes, (admin, topic, timing) =>
    measureClientLoad(REAL_SHAPE, admin, topic, { ...timing, pids: nodes.pids() }),
  )
}

/** Prepares the production load on a single node. Its clients use `listener`, and only the set-up uses `bootstrap`. */
export async function openProductionLoad(
  node: Nodes,
  listener: LoadTarget,
  retainedBytes: number,
): Promise<LoadSide> {
  const assignment = await assignToAllBrokers(node.bootstrap, 1, PRODUCTION_SHAPE.partitions)
  const options = { listener, pids: node.pids() }
  return openReplicatedLoad(node, assignment, retainedBytes, (_admin, topic, timing) =>
    withAdmin(
      `${listener.host}:${listener.port}`,
      (client) => measureClientLoad(PRODUCTION_SHAPE, client, topic, { ...timing, ...options }),
      securityOf(listener),
    ),
  )
}

async function openReplicatedLoad(
  nodes: Nodes,
  assignment: ReplicaAssignment,
  bytesPerNode: number,
  measure: (admin: Admin, topic: string, timing: LoadTiming) => Promise<ShapeResult>,
): Promise<LoadSide> {
  const { bootstrap, dataDirectories, name } = nodes
  const configs = buildRetentionConfigs(bytesPerNode, assignment.length)
  const topic = await withAdmin(bootstrap, (admin) => createBenchTopic(admin, assignment, configs))
  await staggerSegments(bootstrap, topic, bytesPerNode)
  return sustain(dataDirectories, bytesPerNode, {
    name,
    pids: nodes.pids(),
    run: (seconds, warmUpSeconds) =>
      withAdmin(bootstrap, (admin) => measure(admin, topic, { seconds, warmUpSeconds })),
    close: async () => {
      await withAdmin(bootstrap, (admin) => admin.deleteTopic(topic))
      await waitForIdleDisk(dataDirectories)
    },
  })
}

/**
 * Wraps a side that keeps `retainedBytes` in each directory. The result fills the logs, extends rounds that would be
 * too short to reach the disk, and leaves the disk idle after each round.
 */
export function sustain(
  directories: readonly string[],
  retainedBytes: number,
  side: LoadSide,
): LoadSide {
  const total = { bytes: 0, seconds: 0 }
  const estimateSeconds = (bytes: number): number =>
    total.bytes === 0 ? 0 : (bytes * total.seconds) / total.bytes
  let secondsMin = 0
  const produce = async (seconds: number, leadInSeconds = 0): Promise<ShapeResult> => {
    const result = await side.run(seconds, leadInSeconds)
    total.bytes += result.payloadBytes
    total.seconds += result.seconds
    for (const directory of directories) await checkRetention(side.name, directory, retainedBytes)
    return result
  }
  const run = async (seconds: number, leadInSeconds: number): Promise<ShapeResult> => {
    const result = await produce(Math.max(seconds, secondsMin), leadInSeconds)
    await finishDiskWork(directories[0]!)
    return result
  }
  const prepareLogs = async (label: string): Promise<void> => {
    while (total.bytes < retainedBytes) {
      progress(`${label}: filling the logs, ${((100 * total.bytes) / retainedBytes).toFixed(0)} %`)
      await produce(
        Math.min(FILL_SECONDS.min + estimateSeconds(retainedBytes - total.bytes), FILL_SECONDS.max),
      )
    }
    await finishDiskWork(directories[0]!)
    const roundBytesMin = (ROLLS_PER_ROUND_MIN * retainedBytes) / SEGMENTS_PER_PARTITION
    secondsMin = Math.min(estimateSeconds(roundBytesMin), EXTENDED_SECONDS_MAX)
  }
  return { ...side, run, runWindow: produce, prepareLogs }
}

/**
 * Fills each partition's first segment to a different level. Otherwise all partitions would roll and flush at the same
 * moment, and a round's result would depend on how many of those bursts fall into it.
 */
function staggerSegments(bootstrap: string, name: string, retainedBytes: number): Promise<void> {
  const batch = buildShapeBatch(SHAPES[0]!, 0)
  return withAdmin(bootstrap, async (admin) => {
    const { brokers } = await admin.describeCluster()
    const { partitions } = await whenInSync(admin, name)
    const stepBytes = computeSegmentBytes(retainedBytes, partitions.length) / partitions.length
    const fills = partitions.map(({ leaderId, partition }) =>
      sendRepeatedly(
        brokers.find(({ nodeId }) => nodeId === leaderId)!,
        produceFrame(name, [[partition, batch]], -1),
        Math.ceil(((partition + 0.5) * stepBytes) / batch.length),
      ),
    )
    await Promise.all(fills)
  })
}

/** Waits for a round's write-back, its last retention check and the deletions, so that the next side pays for none. */
async function finishDiskWork(directory: string): Promise<void> {
  await Promise.all([flushDisk(directory), delay(2 * RETENTION_CHECK_MS)])
  await flushDisk(directory)
  // A file system may discard the blocks of deleted files after sync has returned.
  for (let poll = 0, isBusy = true; isBusy && poll < IDLE_POLLS_MAX; poll++) {
    const { busyMs } = readDiskStats()
    await delay(IDLE_POLL_MS)
    isBusy = readDiskStats().busyMs - busyMs > IDLE_POLL_MS / 10
  }
}
