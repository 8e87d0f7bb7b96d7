import { strict as assert } from 'node:assert'
import { mkdir } from 'node:fs/promises'
import { join } from 'node:path'
import { valueOf } from '@samsa/client'
import { RecordedLoad } from '../../chaos/cluster/recorded-load.ts'
import { eventually } from '../../support/eventually.ts'
import { configureSamsaTier, fastTiering, listStoredOffsets } from '../tiered/tier-settings.ts'
import { newCluster, type UpgradeScenario } from './scenarios.ts'

const TOPIC = 'clicks'
const CONFIGS = {
  'remote.storage.enable': 'true',
  'internal.segment.bytes': '2000',
  'local.retention.bytes': '1',
}

/** A release without tiered storage must not start while a topic is tiered, and must start once it is deleted. */
export const rollBackTiering: UpgradeScenario = async (nodes, earlier, print) => {
  const { admin, bootstrap, directory } = nodes
  const { host, port } = nodes.controllerOf(1)
  const tier = join(directory, 'tier')
  const properties = [
    `controller.quorum.bootstrap.servers=${host}:${port}`,
    'offsets.topic.replication.factor=1',
  ]
  const tiering = [...properties, ...configureSamsaTier(tier), ...fastTiering]
  const words = newCluster()
  const startEarlier = () => nodes.start(1, { program: earlier, properties, words })
  const startCurrent = () => nodes.start(1, { program: 'bundle', properties: tiering, words })
  const readOffset = async (at: 'earliest' | 'earliestLocal'): Promise<number> =>
    valueOf((await admin.listOffsets([{ topic: TOPIC, partition: 0, at }]))[0]!).offset

  await mkdir(tier)
  await startEarlier()
  await startCurrent()
  await admin.createTopic({ name: TOPIC, partitions: 1, replicationFactor: 1, configs: CONFIGS })
  const { topicId } = await admin.describeTopic(TOPIC)
  const load = await RecordedLoad.start({ directory, bootstrap, topic: TOPIC, partitions: 1 })
  await eventually(
    'records are only remote',
    async () => (await readOffset('earliestLocal')) > 0 || undefined,
  )
  await load.stop()

  const failure = await startEarlier().then(() => '', String)
  await startCurrent()
  assert.equal(await readOffset('earliest'), 0, 'the rollback has lost the remote records')
  assert.match(failure, /version 01/)
  print(`a node with a tiered topic is not rolled back: ${await load.verify()}`)

  await admin.deleteTopic(TOPIC)
  await eventually(
    'its segments are deleted',
    async () => (await listStoredOffsets(tier, topicId)).length === 0 || undefined,
  )
  await startEarlier()
  print('the node is rolled back after that topic is deleted')
}
