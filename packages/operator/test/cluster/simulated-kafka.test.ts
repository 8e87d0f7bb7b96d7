import { expect, test } from 'vitest'
import { podHost, ports } from '../../src/model/names.ts'
import { cluster, kafka, namespace, pool, Story } from './fixture.ts'

test('quorum and replicas of the simulated Kafka follow the pods that are ready', async () => {
  const story = new Story()
  await story.apply(pool('dual', { replicas: 3 }), kafka())
  story.kafka.setTopic(cluster, 'orders', [[0, 1, 2]])
  const host = podHost(cluster.name, namespace, 'my-dual-2')
  const admin = story.kafka.connect([{ host, port: ports.replication }])
  expect((await admin.describeQuorum()).leaderId).toBe(0)

  story.kubelet.hold('my-dual-0')
  await story.settle()
  expect((await admin.describeQuorum()).leaderId).toBe(1)
  expect(await admin.listTopics()).toMatchObject([
    { partitions: [{ leaderId: 1, inSyncReplicas: [1, 2] }] },
  ])

  story.kubelet.hold('my-dual-1')
  await story.settle()
  await expect(admin.describeCluster()).rejects.toThrow('No broker responded.')
})
