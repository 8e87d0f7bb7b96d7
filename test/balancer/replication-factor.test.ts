/** The Topic Operator changes replication factors in a cluster of real nodes. */
import { valueOf } from '@samsa/client'
import { TopicBench } from '@samsa/operator/test-support'
import { afterAll, beforeAll, expect, onTestFinished, test } from 'vitest'
import { UnevenCluster } from './support/uneven-cluster.ts'

let cluster: UnevenCluster

beforeAll(async () => void (cluster = await UnevenCluster.start()))
afterAll(() => cluster.remove())

async function listFactors(): Promise<number[]> {
  const { partitions } = valueOf((await cluster.admin.describeTopics(['orders'])).get('orders')!)
  return [...new Set(partitions.map(({ inSyncReplicas }) => inSyncReplicas.length))]
}

test('spec.replicas is applied only with a balancer, across restarts, and its failures are in the status', async () => {
  const bench = new TopicBench(cluster.admin)
  onTestFinished(() => bench.kill())
  const status = () => bench.get('orders')?.status
  await bench.start()
  await bench.create('orders', { replicas: 3 })
  expect(status()?.conditions).toMatchObject([{ reason: 'NotSupported' }])

  const states = new Set<string | undefined>()
  const restartUntilDone = async (): Promise<void> => {
    const step = async (): Promise<unknown> => {
      await bench.kill()
      await bench.start({ changesReplicas: true })
      await bench.pass(100)
      states.add(status()?.replicasChange?.state)
      return status()?.replicasChange
    }
    await expect.poll(step, { timeout: 60_000 }).toBeUndefined()
  }
  await restartUntilDone()
  expect([await listFactors(), status()?.conditions]).toMatchObject([
    [3],
    [{ type: 'Ready', status: 'True' }],
  ])
  expect(states).toContain('ongoing')

  const failureOf = async (spec: object): Promise<unknown> => {
    await bench.patch('orders', { spec })
    await bench.resync()
    return status()?.replicasChange
  }
  expect(await failureOf({ replicas: 4, config: { 'min.insync.replicas': 2 } })).toMatchObject({
    state: 'pending',
    targetReplicas: 4,
    message: expect.stringContaining('the cluster has 3 brokers'),
  })
  expect(await failureOf({ replicas: 1 })).toMatchObject({
    state: 'pending',
    message: expect.stringContaining('min.insync.replicas is 2'),
  })
  await bench.patch('orders', { spec: { replicas: 2 } })
  await restartUntilDone()
  expect(await listFactors()).toEqual([2])
})
