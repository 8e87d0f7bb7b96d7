import { createNodeDoors } from '@samsa/base/node'
import {
  Admin,
  type ClusterOptions,
  type KnownTopic,
  Producer,
  type ProducerOptions,
  type ReplicaAssignment,
} from '@samsa/client'
import type { ClientSecurity } from '@samsa/security'
import { eventually } from '@samsa/test/eventually'
import { newBatchTools } from '../micro/batch-tools.ts'
import { addressOf } from '../saturate/options.ts'

export const OPERATION_MS_MAX = 600_000

export function optionsFor(bootstrap: string): ClusterOptions {
  const { clock, net, random } = createNodeDoors()
  const addresses = bootstrap.split(',').map(addressOf)
  return {
    clock,
    net,
    random,
    bootstrap: addresses,
    clientId: 'samsa-bench',
    allowsTopicCreation: false,
  }
}

/** Creates a Samsa producer with the Java client's defaults: acks=all, idempotence, 16 KiB batches and 5 ms linger. */
export function newProducer(bootstrap: string, overrides: Partial<ProducerOptions> = {}): Producer {
  return new Producer({
    ...optionsFor(bootstrap),
    tools: newBatchTools(),
    batchBytesMax: 16_384,
    ...overrides,
  })
}

export async function withAdmin<Result>(
  bootstrap: string,
  use: (admin: Admin) => Promise<Result>,
  security?: ClientSecurity,
): Promise<Result> {
  const admin = new Admin({
    ...optionsFor(bootstrap),
    security,
    operationMsMax: OPERATION_MS_MAX,
    requestMsMax: OPERATION_MS_MAX,
  })
  try {
    return await use(admin)
  } finally {
    admin.close()
  }
}

/** Builds a replica assignment that spreads leaders and followers round-robin over the nodes. */
export function assignRoundRobin(
  ids: readonly number[],
  partitions: number,
  replicas: number,
): ReplicaAssignment {
  return Array.from({ length: partitions }, (_, partition) =>
    Array.from({ length: replicas }, (_, replica) => ids[(partition + replica) % ids.length]!),
  )
}

/** Builds a replica assignment in which every broker has a replica of every partition. */
export async function assignToAllBrokers(
  bootstrap: string,
  brokerCount: number,
  partitions: number,
): Promise<ReplicaAssignment> {
  const ids = await eventually(`the cluster has ${brokerCount} brokers`, async () => {
    const { brokers } = await withAdmin(bootstrap, (admin) => admin.describeCluster())
    return brokers.length === brokerCount ? brokers.map(({ nodeId }) => nodeId) : undefined
  })
  return assignRoundRobin(ids, partitions, brokerCount)
}

/** Creates a topic, waits until all partitions have leaders and full ISRs, runs the callback, and deletes the topic. */
export function withTopic<Result>(
  bootstrap: string,
  assignment: ReplicaAssignment,
  use: (topic: KnownTopic, admin: Admin) => Promise<Result>,
  configs: Readonly<Record<string, string>> = {},
): Promise<Result> {
  return withAdmin(bootstrap, async (admin) => {
    const name = await createBenchTopic(admin, assignment, configs)
    const result = await use(await whenInSync(admin, name), admin)
    await admin.deleteTopic(name)
    return result
  })
}

/** Creates a topic, and returns its name once all partitions have leaders. */
export async function createBenchTopic(
  admin: Admin,
  assignment: ReplicaAssignment,
  configs: Readonly<Record<string, string>>,
): Promise<string> {
  const name = `bench-${Date.now()}`
  await admin.createTopic({
    name,
    assignment,
    configs: { 'file.delete.delay.ms': '0', ...configs },
  })
  for (const partition of assignment.keys()) await admin.endOffset({ topic: name, partition })
  return name
}

export function whenInSync(admin: Admin, name: string): Promise<KnownTopic> {
  const poll = async (): Promise<KnownTopic | undefined> => {
    const topic = await admin.describeTopic(name)
    const isInSync = topic.partitions.every(
      ({ inSyncReplicas, replicas }) => inSyncReplicas.length === replicas.length,
    )
    return isInSync ? topic : undefined
  }
  return eventually(`all replicas of ${name} are in sync`, poll, OPERATION_MS_MAX)
}
