import { readdir } from 'node:fs/promises'
import type { ReplicaAssignment } from '@samsa/client'
import { eventually } from '@samsa/test/eventually'
import { assignRoundRobin, withTopic } from '../cluster/clients.ts'
import { type BenchCluster, NODE_IDS } from '../cluster/clusters.ts'
import { saturateLeaders } from '../cluster/leader-load.ts'
import type { ComparedBroker } from '../compare/compared-brokers.ts'
import { runTool } from '../compare/run-tool.ts'
import { BenchTopics } from '../saturate/bench-topics.ts'
import type { ShapeResult } from '../saturate/measure-loads.ts'
import { LOAD_DEFAULTS, prepareShape } from '../saturate/run-shape.ts'
import type { WorkloadShape } from '../saturate/shapes.ts'
import type { LoadTarget } from '../saturate/target.ts'
import type { WarmUpLimits } from './warm-up.ts'

const DELETION_MS_MAX = 120_000
/** Matches the directory of a benchmark topic's partition, also after it was renamed for deletion. */
const BENCH_PARTITION = /^(saturate|bench|tools)-/

export const CLUSTER_ASSIGNMENT: ReplicaAssignment = assignRoundRobin(NODE_IDS, 12, 3)

/** One broker or cluster under one workload. */
export interface LoadSide {
  readonly name: string
  readonly pids: readonly number[]
  /** Measures this side only in the first rounds, to save time for the sides whose ratio must converge. */
  readonly roundsMax?: number
  /** Replaces the warm-up limits of the plan. */
  readonly warmUp?: WarmUpLimits
  /** Replaces `run` during the warm-up, in which the disk need not become idle between windows. */
  readonly runWindow?: (seconds: number) => Promise<ShapeResult>
  /** Brings the logs from their state after the warm-up to the one in which every side starts its rounds. */
  readonly prepareLogs?: (label: string) => Promise<void>
  /** Measures one round. Resolves when the round has left the disk idle. */
  run(seconds: number, leadInSeconds: number): Promise<ShapeResult>
  close(): Promise<void>
}

/** Prepares a workload on a single broker. Produce rounds get a new topic each, and other rounds share one. */
export async function openBrokerLoad(
  broker: ComparedBroker,
  address: LoadTarget,
  shape: WorkloadShape,
): Promise<LoadSide> {
  const { name, pid, dataDirectory } = broker
  const topics = await BenchTopics.open(address)
  const prepare = () => prepareShape(shape, { ...LOAD_DEFAULTS, address, pid }, topics)
  const shared = shape.kind === 'produce' ? undefined : await prepare()
  await flushDisk(dataDirectory)
  return {
    name,
    pids: [pid],
    run: async (seconds, warmUpSeconds) => {
      const prepared = shared ?? (await prepare())
      const result = await prepared.run({ seconds, warmUpSeconds })
      if (shared === undefined) {
        await prepared.drop()
        await waitForIdleDisk([dataDirectory])
      } else await flushDisk(dataDirectory)
      return result
    },
    close: async () => {
      await shared?.drop()
      topics.close()
      await waitForIdleDisk([dataDirectory])
    },
  }
}

/** Prepares acks=all produce rounds on a cluster, each on a new topic of 12 partitions with three replicas. */
export function openClusterLoad(cluster: BenchCluster): LoadSide {
  const pids = cluster.pids()
  return {
    name: cluster.name,
    pids,
    run: async (seconds, warmUpSeconds) => {
      const result = await withTopic(cluster.bootstrap, CLUSTER_ASSIGNMENT, (topic, admin) =>
        saturateLeaders(topic, admin, { pids, seconds, warmUpSeconds }),
      )
      await waitForIdleDisk(cluster.dataDirectories)
      return result
    },
    close: () => Promise.resolve(),
  }
}

/**
 * Waits until the deleted benchmark topics are gone and the file system has written everything back. Otherwise the
 * next broker to be measured would pay for this one's disk work.
 */
export async function waitForIdleDisk(dataDirectories: readonly string[]): Promise<void> {
  for (const directory of dataDirectories) {
    const isDeleted = async (): Promise<true | undefined> =>
      (await readdir(directory)).some((name) => BENCH_PARTITION.test(name)) ? undefined : true
    await eventually(`the deleted topics are gone from ${directory}`, isDeleted, DELETION_MS_MAX)
  }
  await flushDisk(dataDirectories[0]!)
}

export async function flushDisk(directory: string): Promise<void> {
  await runTool('sync', ['--file-system', directory])
}
