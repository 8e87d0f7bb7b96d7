import type { Clock, Disk } from '@samsa/base'
import type { ClientConnection } from '@samsa/client'
import {
  createTopicsApi,
  createTopicsRequest,
  createTopicsRequestTopic,
  createTopicsRequestTopicConfig,
  deleteTopicsApi,
  deleteTopicsRequest,
  deleteTopicsRequestTopic,
  ErrorCode,
} from '@samsa/protocol'
import { Simulation } from '@samsa/testkit'
import { expect, test } from 'vitest'
import { connectFrom, DATA, formatHost, startSimulatedNode } from '../support/simulated-node.ts'

const PARTITIONS = 3

/** Creates a topic and deletes it a second later, when its logs are open. */
async function createAndDelete(
  connection: ClientConnection,
  clock: Clock,
  name: string,
  configs: Readonly<Record<string, string>>,
): Promise<void> {
  const topic = createTopicsRequestTopic({
    name,
    numPartitions: PARTITIONS,
    replicationFactor: 1,
    configs: Object.entries(configs).map(([key, value]) =>
      createTopicsRequestTopicConfig({ name: key, value }),
    ),
  })
  const creation = createTopicsRequest({ topics: [topic], timeoutMs: 10_000 })
  const created = await connection.send(createTopicsApi, 7, creation)
  expect(created.topics[0]?.errorCode).toBe(ErrorCode.NONE)
  await pass(clock, 1000)
  const topics = [deleteTopicsRequestTopic({ name })]
  const deletion = deleteTopicsRequest({ topics, timeoutMs: 10_000 })
  const deleted = await connection.send(deleteTopicsApi, 6, deletion)
  expect(deleted.responses[0]?.errorCode).toBe(ErrorCode.NONE)
}

function pass(clock: Clock, ms: number): Promise<void> {
  return new Promise((resolve) => clock.setTimer(ms, resolve))
}

async function foldersOf(disk: Disk, topic: string): Promise<number> {
  return (await disk.list(DATA)).filter((name) => name.startsWith(`${topic}-`)).length
}

/**
 * Creates and deletes a topic, and counts its remaining partition directories at each of the given times after the
 * deletion.
 */
async function leftAfter(
  timesMs: readonly number[],
  configs: Readonly<Record<string, string>>,
  overrides: readonly string[] = [],
): Promise<number[]> {
  const simulation = new Simulation({ seed: 1 })
  const host = simulation.host('node')
  return simulation.complete(async () => {
    await formatHost(host.doors)
    const node = await startSimulatedNode(host, overrides)
    const connection = await connectFrom(simulation.host('client'), host)
    const { clock, disk } = host.doors
    await createAndDelete(connection, clock, 'gone', configs)
    const startMs = clock.monotonicMs()
    const left: number[] = []
    for (const timeMs of timesMs) {
      await pass(clock, startMs + timeMs - clock.monotonicMs())
      left.push(await foldersOf(disk, 'gone'))
    }
    connection.close()
    await node.stop()
    return left
  })
}

test('the directories of a deleted topic remain for exactly its file.delete.delay.ms', async () => {
  expect(await leftAfter([1000], { 'file.delete.delay.ms': '0' })).toEqual([0])
  const left = await leftAfter([4000, 6000], { 'file.delete.delay.ms': '5000' })
  expect(left).toEqual([PARTITIONS, 0])
})

test('a topic without file.delete.delay.ms uses log.segment.delete.delay.ms', async () => {
  const left = await leftAfter([4000, 6000], {}, ['log.segment.delete.delay.ms=5000'])
  expect(left).toEqual([PARTITIONS, 0])
  expect(await leftAfter([59_000, 61_000], {})).toEqual([PARTITIONS, 0])
})
