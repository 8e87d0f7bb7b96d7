import { setTimeout as delay } from 'node:timers/promises'
import { type Admin, type KnownTopic, valueOf } from '@samsa/client'
import { OPERATION_MS_MAX, withTopic } from '../cluster/clients.ts'
import type { BenchCluster } from '../cluster/clusters.ts'
import { runTool } from '../compare/run-tool.ts'
import { addressOf } from '../saturate/options.ts'
import { buildShapeBatch } from '../saturate/payload.ts'
import { frameForPartitions, sendRepeatedly } from '../saturate/produce-load.ts'
import { SHAPES } from '../saturate/shapes.ts'

/** The broker that the benchmark moves partitions away from. */
export const SOURCE_ID = 3
const SHAPE = SHAPES.find(({ name }) => name === 'produce 1KiB p12')!
const POLL_MS = 100

export interface FilledTopic {
  readonly topic: KnownTopic
  readonly admin: Admin
  /** Total size of the topic's batches. */
  readonly bytes: number
}

/**
 * Creates a single-replica topic of about the given size on the reassignment's source broker, syncs it to disk,
 * runs the callback, and deletes the topic.
 */
export function withFilledTopic<Result>(
  { bootstrap }: BenchCluster,
  size: { readonly partitions: number; readonly bytes: number },
  use: (filled: FilledTopic) => Promise<Result>,
  configs: Readonly<Record<string, string>> = {},
): Promise<Result> {
  const assignment = Array.from({ length: size.partitions }, () => [SOURCE_ID])
  const batch = buildShapeBatch(SHAPE, 0)
  const requestBytes = batch.length * size.partitions
  const requests = Math.ceil(size.bytes / requestBytes)
  const fillAndUse = async (topic: KnownTopic, admin: Admin): Promise<Result> => {
    const address = addressOf(bootstrap.split(',')[SOURCE_ID - 1]!)
    await sendRepeatedly(address, frameForPartitions(topic.name, size.partitions, batch), requests)
    await runTool('sync', [])
    return use({ topic, admin, bytes: requests * requestBytes })
  }
  // Keep min.insync.replicas at 1. A reassignment adds the new replica to the replica set at once, so with a value
  // of 2, acks=all writes would wait until the reassignment completes.
  return withTopic(bootstrap, assignment, fillAndUse, { 'min.insync.replicas': '1', ...configs })
}

/**
 * Reassigns all partitions to the other two brokers concurrently. Returns the seconds until no reassignment is in
 * progress.
 */
export async function reassignFromSource({ admin, topic }: FilledTopic): Promise<number> {
  const reassignments = topic.partitions.map(({ partition }) => ({
    topic: topic.name,
    partition,
    replicas: [1 + (partition % 2)],
  }))
  const beganMs = performance.now()
  for (const outcome of await admin.alterPartitionReassignments(reassignments)) valueOf(outcome)
  while ((await admin.listPartitionReassignments()).length > 0) {
    if (performance.now() - beganMs > OPERATION_MS_MAX)
      throw new Error('timed out waiting for the reassignments to complete')
    await delay(POLL_MS)
  }
  return (performance.now() - beganMs) / 1000
}
