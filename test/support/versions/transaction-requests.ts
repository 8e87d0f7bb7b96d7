import type { JsonObject } from '@samsa/protocol/schema'
import { RawProducer } from '../inputs/raw-producer.ts'
import type { TargetBroker } from '../inputs/target-broker.ts'

const transactionalApis = /Txn|Transactions$|^(Produce|InitProducerId|FindCoordinator)$/

/** The transaction states in which requests are tested. Each function brings a new producer into that state. */
const states: Readonly<Record<string, (producer: RawProducer) => Promise<unknown>>> = {
  'a new producer': () => Promise.resolve(),
  'an open transaction': (producer) => producer.begin(),
  'a committed transaction': async (producer) => {
    await producer.begin()
    await producer.send('EndTxn', 4)
    await producer.waitForState('CompleteCommit')
  },
  'a fenced producer': (producer) =>
    producer.send('InitProducerId', 4, { producerId: -1, producerEpoch: -1 }),
}

/**
 * Returns request builders for an API, one for each transaction state in which the API is tested. Returns none if
 * the API does not concern transactions. Every request gets a new transactional ID, prefixed with the last
 * argument.
 */
export function transactionRequests(
  peer: TargetBroker,
  api: string,
  own: string,
): readonly (readonly [state: string, build: (version: number) => Promise<JsonObject>])[] {
  if (!transactionalApis.test(api)) return []
  const all = Object.entries(states)
  // Test FindCoordinator in only one transaction state, because its response does not depend on the state.
  return (api === 'FindCoordinator' ? all.slice(0, 1) : all).map(([state, enter], index) => [
    state,
    async (version) => {
      const id = `${own} ${index} v${version}`
      const producer = await RawProducer.init(peer, id, await peer.topic(own))
      await enter(producer)
      return producer.request(api, version)
    },
  ])
}
