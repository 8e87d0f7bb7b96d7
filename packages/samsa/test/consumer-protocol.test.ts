import { createNodeDoors } from '@samsa/base/node'
import { createBatchTools, loadNodeAccelerators } from '@samsa/broker/accelerators'
import { Admin, Consumer, type ProducerOptions, valueOf } from '@samsa/client'
import { expect, test } from 'vitest'
import { startKafka } from '../src/testing.ts'
import type { TestKafka } from '../types/testing.d.ts'
import { repeatUntilAnswered } from './support/repeat-until-answered.ts'

const WAIT_MS_MAX = 60_000

function clientOptions(kafka: TestKafka, clientId: string): ProducerOptions {
  const { net, clock, random } = createNodeDoors()
  const [host = '', port] = kafka.brokers[0]!.split(':')
  const tools = createBatchTools(loadNodeAccelerators())
  return { net, clock, random, clientId, tools, bootstrap: [{ host, port: Number(port) }] }
}

function join(kafka: TestKafka, clientId: string): Consumer {
  const consumer = new Consumer({
    ...clientOptions(kafka, clientId),
    groupId: 'billing',
    groupProtocol: 'consumer',
    offsetReset: 'earliest',
  })
  consumer.subscribe(['orders'])
  return consumer
}

// With Apache Kafka's default intervals, a member would learn of a rebalance only after 5 s, which exceeds the
// default timeout of `startKafka`.
test('consumer protocol and streams groups have short heartbeat and assignment intervals', async () => {
  await using kafka = await startKafka({ storage: 'memory', timeoutMs: WAIT_MS_MAX })
  const admin = new Admin(clientOptions(kafka, 'admin'))
  const [outcome] = await admin
    .describeConfigs([{ type: 'broker', name: '1' }])
    .finally(() => admin.close())
  const configs = Object.fromEntries(valueOf(outcome!).map(({ name, value }) => [name, value]))
  expect(configs).toMatchObject({
    'group.consumer.heartbeat.interval.ms': '200',
    'group.consumer.assignment.interval.ms': '0',
    'group.streams.heartbeat.interval.ms': '200',
    'group.streams.assignment.interval.ms': '0',
    'group.streams.initial.rebalance.delay.ms': '0',
  })
})

test('a consumer protocol group rebalances, and can be waited for', async () => {
  await using kafka = await startKafka({
    topics: { orders: 2 },
    storage: 'memory',
    timeoutMs: WAIT_MS_MAX,
  })
  await using one = join(kafka, 'one')
  await one.poll(WAIT_MS_MAX, () => one.assignment.length === 2)
  expect(await kafka.waitForGroup('billing')).toEqual([
    { clientId: 'one', assignment: { orders: [0, 1] } },
  ])

  await using other = join(kafka, 'other')
  await Promise.all(
    [one, other].map((it) => it.poll(WAIT_MS_MAX, () => it.assignment.length === 1)),
  )
  const members = await kafka.waitForGroup('billing', { members: 2 })
  expect(members.map(({ assignment }) => assignment['orders']?.length)).toEqual([1, 1])

  const { partition } = other.assignment[0]!
  await kafka.produce('orders', [{ value: 'a', partition }])
  const lag = repeatUntilAnswered(() => kafka.waitForNoLag('billing', { timeoutMs: 200 }))
  await expect(lag).rejects.toThrow(`lag in orders-${partition}: 1`)
  await other.poll(WAIT_MS_MAX)
  await other.commit()
  await kafka.waitForOffset('billing', 'orders', 1, { partition })
  await kafka.waitForNoLag('billing')
  await Promise.all([one.close(), other.close()])
  expect(await kafka.waitForGroup('billing', { members: 0 })).toEqual([])
})
