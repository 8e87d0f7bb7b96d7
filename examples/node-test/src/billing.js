import { Kafka, logLevel } from 'kafkajs'

/** The application under test: consumes orders and produces an invoice for each. */
export async function startBilling(brokers) {
  const kafka = new Kafka({ clientId: 'billing', brokers, logLevel: logLevel.NOTHING })
  const producer = kafka.producer()
  const consumer = kafka.consumer({ groupId: 'billing' })
  await Promise.all([producer.connect(), consumer.connect()])
  await consumer.subscribe({ topic: 'orders', fromBeginning: true })
  await consumer.run({
    eachMessage: async ({ message }) => {
      const { id, amount } = JSON.parse(message.value)
      const invoice = JSON.stringify({ order: id, total: amount * 1.2 })
      await producer.send({ topic: 'invoices', messages: [{ key: id, value: invoice }] })
    },
  })
  return {
    async stop() {
      await consumer.disconnect()
      await producer.disconnect()
    },
  }
}
