import { Kafka, logLevel, Partitioners } from 'kafkajs'

/** The application under test: consumes orders and produces an invoice for each. */
export async function startBilling(brokers) {
  const kafka = new Kafka({ clientId: 'billing', brokers, logLevel: logLevel.NOTHING })
  const producer = kafka.producer({ createPartitioner: Partitioners.DefaultPartitioner })
  const consumer = kafka.consumer({ groupId: 'billing', maxWaitTimeInMs: 100 })
  await Promise.all([producer.connect(), consumer.connect()])
  await consumer.subscribe({ topic: 'orders', fromBeginning: true })
  await consumer.run({
    eachMessage: async ({ message }) => {
      const invoice = {
        key: message.key,
        value: JSON.stringify({ order: JSON.parse(message.value).id }),
      }
      await producer.send({ topic: 'invoices', messages: [invoice] })
    },
  })
  return {
    async stop() {
      await consumer.disconnect()
      await producer.disconnect()
    },
  }
}
