import type { JsonObject } from '@samsa/protocol/schema'
import { RawProducer } from '../inputs/raw-producer.ts'
import type { TargetBroker } from '../inputs/target-broker.ts'

const transactionalApis = /Txn|Transactions$|^(Produce|InitProducerId|FindCoordinator)$/

/** Each function brings a new producer's transactional ID into a state. */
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
 * Returns, for each state of a transactional ID, a function that builds a producer's request in that state. Every
 * request has its own ID, which starts with `own` and a space. Returns nothing for APIs without transactions.
 */
export function transactionRequests(
  peer: TargetBroker,
  api: string,
  own: string,
): readonly (readonly [state: string, build: (version: number) => Promise<JsonObject>])[] {
  if (!transactionalApis.test(api)) return []
  const all = Object.entries(states)
  // The coordinator's address does not depend on the state.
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
