import { createNodeDoors } from '@samsa/base/node'
import { createBatchTools, loadNodeAccelerators } from '@samsa/broker/accelerators'
import { Consumer } from '@samsa/client'
import { expect, test } from 'vitest'
import { startKafka } from '../src/testing.ts'
import type { TestKafka } from '../types/testing.d.ts'

function join(kafka: TestKafka, clientId: string): Consumer {
  const { net, clock, random } = createNodeDoors()
  const [host = '', port] = kafka.brokers[0]!.split(':')
  const consumer = new Consumer({
    ...{ net, clock, random, clientId, tools: createBatchTools(loadNodeAccelerators()) },
    bootstrap: [{ host, port: Number(port) }],
    groupId: 'billing',
    groupProtocol: 'consumer',
    offsetReset: 'earliest',
  })
  consumer.subscribe(['orders'])
  return consumer
}

test('a consumer protocol group rebalances within the default timeout, and can be waited for', async () => {
  await using kafka = await startKafka({ topics: { orders: 2 }, storage: 'memory' })
  await using one = join(kafka, 'one')
  await one.poll(4000, () => one.assignment.length === 2)
  expect(await kafka.waitForGroup('billing')).toEqual([
    { clientId: 'one', assignment: { orders: [0, 1] } },
  ])

  // With Apache Kafka's heartbeat interval, the first member would learn of the second after 5 s.
  await using other = join(kafka, 'other')
  await Promise.all([one, other].map((it) => it.poll(4000, () => it.assignment.length === 1)))
  const members = await kafka.waitForGroup('billing', { members: 2, timeoutMs: 500 })
  expect(members.map(({ assignment }) => assignment['orders']?.length)).toEqual([1, 1])

  const { partition } = other.assignment[0]!
  await kafka.produce('orders', [{ value: 'a', partition }])
  await expect(kafka.waitForNoLag('billing', { timeoutMs: 200 })).rejects.toThrow(
    `lag in orders-${partition}: 1`,
  )
  await other.poll(4000)
  await other.commit()
  await kafka.waitForOffset('billing', 'orders', 1, { partition })
  await kafka.waitForNoLag('billing')
  await Promise.all([one.close(), other.close()])
  expect(await kafka.waitForGroup('billing', { members: 0 })).toEqual([])
})
