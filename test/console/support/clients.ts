import { createNodeDoors } from '@samsa/base/node'
import { createBatchTools, loadNodeAccelerators } from '@samsa/broker/accelerators'
import type { ProducerOptions } from '@samsa/client'

/** The options of Samsa's own clients, for what `startKafka` cannot set up: groups, transactions and many topics. */
export function createClientOptions(brokers: readonly string[]): ProducerOptions {
  const bootstrap = brokers.map((address) => {
    const { hostname, port } = new URL(`kafka://${address}`)
    return { host: hostname, port: Number(port) }
  })
  const tools = createBatchTools(loadNodeAccelerators())
  const { net, clock, random } = createNodeDoors()
  return { net, clock, random, tools, bootstrap, clientId: 'test' }
}
