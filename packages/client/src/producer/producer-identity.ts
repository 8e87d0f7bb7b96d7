import { ErrorCode, initProducerIdApi, initProducerIdRequest } from '@samsa/protocol'
import type { Cluster } from '../cluster/cluster.ts'
import { ensureNoError, errorFromCode, withRetries } from '../cluster/retry.ts'
import type { ProducerIdentity } from './producer-batch.ts'

/** Requests a new producer ID from any broker. */
export function newProducerIdentity(cluster: Cluster): Promise<ProducerIdentity> {
  return withRetries('InitProducerId', cluster.settings, async () => {
    const connection = await cluster.anyBroker()
    const request = initProducerIdRequest({
      transactionalId: null,
      transactionTimeoutMs: 0x7fffffff,
      producerId: -1,
      producerEpoch: -1,
    })
    const version = connection.versionOf(initProducerIdApi, 4)
    const response = await connection.send(initProducerIdApi, version, request)
    if (response.errorCode === ErrorCode.CLUSTER_AUTHORIZATION_FAILED) {
      const reason =
        'This client is not authorized to write to any topic. Give it the ACL Write on its topic.'
      throw errorFromCode('InitProducerId', response.errorCode, reason)
    }
    ensureNoError('InitProducerId', response.errorCode)
    return { producerId: response.producerId, producerEpoch: response.producerEpoch }
  })
}

const EPOCH_MAX = 0x7fff

/**
 * Bumps the producer epoch. Brokers accept the new epoch without a request and then reject the old one. Returns
 * undefined if the epoch is exhausted and a new ID is needed.
 */
export function nextEpochOf(identity: ProducerIdentity | undefined): ProducerIdentity | undefined {
  if (identity === undefined || identity.producerEpoch === EPOCH_MAX) return undefined
  return { producerId: identity.producerId, producerEpoch: identity.producerEpoch + 1 }
}
