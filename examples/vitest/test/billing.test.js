import { Kafka, logLevel } from 'kafkajs'
import { startKafka } from 'samsa/testing'
import { expect, inject, test } from 'vitest'
import { startBilling } from '../src/billing.js'

test('each order gets an invoice, using the broker shared by all test files', async () => {
  const billing = await startBilling(inject('brokers'))
  const kafka = new Kafka({ brokers: inject('brokers'), logLevel: logLevel.NOTHING })
  const producer = kafka.producer()
  const consumer = kafka.consumer({ groupId: 'test' })
  await Promise.all([producer.connect(), consumer.connect()])
  await consumer.subscribe({ topic: 'invoices', fromBeginning: true })
  const invoice = new Promise((resolve) => {
    void consumer.run({ eachMessage: async ({ message }) => resolve(JSON.parse(message.value)) })
  })
  await producer.send({
    topic: 'orders',
    messages: [{ value: JSON.stringify({ id: 'a', amount: 10 }) }],
  })
  expect(await invoice).toEqual({ order: 'a', total: 12 })
  await Promise.all([billing.stop(), producer.disconnect(), consumer.disconnect()])
})

test('an invoice is written after two failed Produce requests, using a dedicated broker', async () => {
  const kafka = await startKafka({ topics: { orders: 1, invoices: 1 } })
  const billing = await startBilling(kafka.brokers)
  const fault = kafka.fail('Produce', 'NOT_LEADER_OR_FOLLOWER', { topic: 'invoices', times: 2 })
  await kafka.produce('orders', JSON.stringify({ id: 'b', amount: 5 }))
  expect(await kafka.read('invoices', { count: 1 })).toMatchObject([{ key: 'b' }])
  expect(fault.hits).toBe(2)
  await billing.stop()
  await kafka.stop()
})
