import { startKafka } from 'samsa/testing'

/** Starts one broker for all test files. Each file must use its own topics. */
export default async function setup(project) {
  const kafka = await startKafka({ topics: { orders: 3, invoices: 1 } })
  project.provide('brokers', kafka.brokers)
  return () => kafka.stop()
}
