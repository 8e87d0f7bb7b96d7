/** Fills a cluster with something of every kind that the console counts. Nothing changes afterwards by itself. */
import {
  type Acl,
  Admin,
  allOf,
  Consumer,
  Producer,
  type ProducerOptions,
  valueOf,
} from '@samsa/client'
import { ShareConsumer } from '@samsa/client/share'
import { eventually } from '../../support/eventually.ts'
import { joinStreamsGroup } from './group-data.ts'

const MINUTE_MS = 60_000
/** The record at offset N of each partition of `orders` has this time plus N minutes. */
export const FIRST_ORDER_MS: number = Math.floor(Date.now() / MINUTE_MS - 120) * MINUTE_MS

export async function seedCluster(
  client: ProducerOptions,
  resources: AsyncDisposableStack,
): Promise<void> {
  const admin = resources.adopt(new Admin(client), (it) => it.close())
  await seedTopics(admin, client)
  await seedTransactions(client, resources)
  await seedGroups(admin, client, resources)
  await seedSettings(admin)
}

async function seedTopics(admin: Admin, client: ProducerOptions): Promise<void> {
  await admin.createTopic({
    name: 'orders',
    partitions: 3,
    configs: { 'retention.bytes': '9223372036854775807' },
  })
  await admin.createTopic({
    name: 'prices',
    partitions: 1,
    configs: { 'cleanup.policy': 'compact' },
  })
  await admin.createTopic({ name: 'payments', partitions: 2 })
  await admin.createTopic({ name: 'expired', partitions: 1 })
  await admin.createTopic({ name: 'unused', partitions: 2 })
  await using producer = new Producer(client)
  const fill = (topic: string, partition: number, length: number) =>
    Array.from({ length }, (_, index) =>
      producer.send({
        topic,
        partition,
        key: `key-${index % 4}`,
        value: `value-${index}`,
        timestamp: FIRST_ORDER_MS + index * MINUTE_MS,
      }),
    )
  await Promise.all([
    ...[40, 25, 10].flatMap((count, partition) => fill('orders', partition, count)),
    ...fill('prices', 0, 12),
    ...fill('expired', 0, 20),
  ])
  const trims = [
    { topic: 'orders', partition: 0, beforeOffset: 5 },
    { topic: 'expired', partition: 0, beforeOffset: 20 },
  ]
  ;(await admin.deleteRecords(trims)).forEach(valueOf)
}

/** Partition 0 of `payments` has 3 committed and 2 aborted records, and partition 1 has an open transaction. */
async function seedTransactions(
  client: ProducerOptions,
  resources: AsyncDisposableStack,
): Promise<void> {
  const start = async (transactionalId: string): Promise<Producer> => {
    const producer = new Producer({ ...client, transactionalId, transactionTimeoutMs: 600_000 })
    await resources.adopt(producer, (it) => it.abort()).initTransactions()
    return producer
  }
  const write = async (producer: Producer, partition: number, count: number): Promise<void> => {
    producer.beginTransaction()
    for (let index = 0; index < count; index++)
      await producer.send({ topic: 'payments', partition, value: 'payment' })
  }
  const ended = await start('ended')
  await write(ended, 0, 3)
  await ended.commitTransaction()
  await write(ended, 0, 2)
  await ended.abortTransaction()
  await write(await start('open'), 1, 4)
}

async function seedGroups(
  admin: Admin,
  client: ProducerOptions,
  resources: AsyncDisposableStack,
): Promise<void> {
  const toOffsets = (topic: string, offsets: readonly number[]) =>
    offsets.map((offset, partition) => ({ topic, partition, offset }))
  const commit = async (groupId: string, topic: string, ...offsets: number[]): Promise<void> =>
    (await admin.alterGroupOffsets(groupId, toOffsets(topic, offsets))).forEach(valueOf)
  await commit('idle', 'orders', 2, 25, 7)
  await commit('idle', 'prices', 3)
  await commit('idle', 'expired', 8)
  await commit('settled', 'payments', 3, 0)
  await (await joinStreamsGroup(client, 'counter', 'orders'))[Symbol.asyncDispose]()
  await commit('counter', 'orders', 30, 20, 10)
  for (const groupProtocol of ['classic', 'consumer'] as const) {
    await commit(groupProtocol, 'orders', 11, 12)
    const consumer = resources.use(
      new Consumer({
        ...client,
        clientId: `${groupProtocol}-client`,
        groupId: groupProtocol,
        groupProtocol,
      }),
    )
    consumer.subscribe(['orders'])
    while ((await consumer.poll(1000)).length === 0);
  }
  ;(await admin.alterShareGroupOffsets('workers', toOffsets('orders', [20, 5, 10]))).forEach(
    valueOf,
  )
  ;(await admin.alterShareGroupOffsets('busy', toOffsets('prices', [0]))).forEach(valueOf)
  const worker = new ShareConsumer({ ...client, groupId: 'busy', fetchWaitMsMax: 20 })
  resources.defer(() => worker.close())
  worker.subscribe(['prices'])
  let records = await worker.poll(1000)
  while (records.length === 0) records = await worker.poll(1000)
  await worker.acknowledge(
    records.filter(({ offset }) => [0, 1, 5].includes(offset)),
    'accept',
  )
  await eventually('the acknowledgements are stored', async () =>
    allOf(await admin.listShareGroupOffsets(['busy']))
      .get('busy')!
      .find(({ lag }) => lag === 9),
  )
}

async function seedSettings(admin: Admin): Promise<void> {
  const configs = await admin.alterConfigs([
    { type: 'broker', name: '', set: { 'log.retention.ms': '864000000' } },
    { type: 'broker', name: '1', set: { 'message.max.bytes': '2000000' } },
    { type: 'group', name: 'workers', set: { 'share.auto.offset.reset': 'earliest' } },
  ])
  configs.forEach(valueOf)
  const acl: Acl = {
    principal: 'User:billing',
    host: '*',
    permission: 'allow',
    resourceType: 'topic',
    resourceName: 'orders',
    patternType: 'literal',
    operation: 'read',
  }
  const acls = await admin.createAcls([
    acl,
    { ...acl, operation: 'describeConfigs' },
    { ...acl, resourceType: 'group', resourceName: 'billing-', patternType: 'prefixed' },
    { ...acl, resourceType: 'transactionalId', resourceName: '*', operation: 'write' },
    { ...acl, principal: 'User:intern', permission: 'deny', operation: 'all', host: '10.0.0.7' },
  ])
  acls.forEach(valueOf)
  allOf(
    await admin.alterScramCredentials([
      { user: 'billing', mechanism: 'SCRAM-SHA-512', password: 'password' },
      { user: 'audit', mechanism: 'SCRAM-SHA-256', password: 'password' },
    ]),
  )
  const quotas = await admin.alterClientQuotas([
    {
      entity: { user: 'billing' },
      set: { producer_byte_rate: 10_485_760, request_percentage: 12.5 },
    },
    { entity: { user: 'billing', 'client-id': 'etl' }, set: { consumer_byte_rate: 1024 } },
    { entity: { user: null }, set: { consumer_byte_rate: 1e9 } },
  ])
  quotas.forEach(valueOf)
}
