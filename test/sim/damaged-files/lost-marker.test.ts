import { createMemoryPool, createMetrics, silentLogger } from '@samsa/base'
import { Consumer, valueOf } from '@samsa/client'
import { repairPartition } from '@samsa/log/inspect'
import { expect, test } from 'vitest'
import type { ClusterWorld } from '../cluster/cluster-world.ts'
import { textOf } from '../cluster/disasters/stored-logs.ts'
import { simulatedTools } from '../support/simulated-node.ts'
import { begin, createWorld, WITHIN_MS } from './stopped-cluster.ts'

const PARTITION = { topic: 't', partition: 0 }

/** Aborts a transaction and commits the next on node 1 alone, then restarts the node without the abort marker. */
async function loseAbortMarker(world: ClusterWorld): Promise<void> {
  const { admin, nodes } = world
  for (const node of nodes) await node.format()
  for (const node of nodes) node.start()
  await world.awaitHealthy('after startup', WITHIN_MS)
  // Each batch gets a segment of its own.
  const configs = { 'internal.segment.bytes': '120' }
  await admin.createTopic({ name: 't', assignment: [[1]], configs })
  await using producer = await begin(world, 'id')
  await producer.send({ ...PARTITION, value: 'aborted' })
  await producer.abortTransaction()
  producer.beginTransaction()
  await producer.send({ ...PARTITION, value: 'committed' })
  await producer.commitTransaction()
  const first = nodes[0]!
  await first.stop()
  const { volume } = first.host
  for (const path of volume.filePaths()) if (/\/t-0\/0+1\./.test(path)) volume.removeFile(path)
  first.start()
  await world.awaitHealthy('after the damage', WITHIN_MS)
}

async function readCommitted({ operator }: ClusterWorld): Promise<string[]> {
  const options = { offsetReset: 'earliest', isolationLevel: 'read_committed' } as const
  await using consumer = new Consumer({ ...operator.options, ...options })
  await consumer.assign([PARTITION])
  return (await consumer.poll(3000)).map(({ value }) => textOf(value))
}

test('a reassignment waits until a lost abort marker is repaired', async () => {
  const world = createWorld({ role: 'leader', stop: 'clean' }, 0)
  const { admin, nodes, operator } = world
  const first = nodes[0]!
  await world.simulation.complete(async () => {
    await loseAbortMarker(world)
    valueOf((await admin.alterPartitionReassignments([{ ...PARTITION, replicas: [2] }]))[0]!)
    await operator.sleep(5000)
    expect(await readCommitted(world)).toEqual([])

    await first.stop()
    const shared = { memory: createMemoryPool(), logger: silentLogger, metrics: createMetrics() }
    const dependencies = { doors: first.host.doors, ...simulatedTools(), ...shared }
    await repairPartition(dependencies, first.directories[0]!, 't-0')
    await operator.sleep(5000)
    first.start()
    await world.eventually('the reassignment ends', WITHIN_MS, async () =>
      (await admin.listPartitionReassignments()).length > 0 ? 't-0' : undefined,
    )
    expect(await readCommitted(world)).toEqual(['committed'])
  })
})
