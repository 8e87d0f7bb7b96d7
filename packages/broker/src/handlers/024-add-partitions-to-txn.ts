import { respondWith } from '@samsa/base'
import { mapCompletion, type MaybeCompletion, respondInOrder } from '@samsa/coordinator'
import {
  addPartitionsToTxnApi,
  type AddPartitionsToTxnRequest,
  addPartitionsToTxnRequestTransaction,
  type AddPartitionsToTxnResponse,
  addPartitionsToTxnResponse,
  ErrorCode,
  isInternalTopic,
} from '@samsa/protocol'
import { withOldFencingError } from '../handler-support/fencing-error.ts'
import { CLUSTER, topicResource, transactionalIdResource } from '../security/authorizer.ts'
import {
  addOrVerify,
  addPartitionsForBroker,
  BROKER_VERSION,
  type PartitionErrors,
  topicResults,
} from '../transactions/add-partitions.ts'
import type { NodeContext, NodeHandler } from './services.ts'

const PRODUCER_FENCED_SINCE = 2

/**
 * AddPartitionsToTxn, v0-5. Producers send v0-3 before they first write to a partition. Brokers send v4-5, for
 * several producers at once, to verify a partition or to add it on a producer's behalf (KIP-890).
 */
export const addPartitionsToTxnHandler: NodeHandler<
  AddPartitionsToTxnRequest,
  AddPartitionsToTxnResponse
> = {
  api: addPartitionsToTxnApi,
  versions: [0, 5],

  admit(request, context) {
    if (context.version >= BROKER_VERSION) {
      if (!context.may('clusterAction', CLUSTER)) {
        const errorCode = ErrorCode.CLUSTER_AUTHORIZATION_FAILED
        return respondWith(addPartitionsToTxnResponse({ errorCode }))
      }
      // AddPartitionsToTxn requests from a broker do not depend on each other, so the connection's next request
      // need not wait for this response.
      return respondWith(addPartitionsForBroker(request, context.services))
    }
    const knowsProducerFenced = context.version >= PRODUCER_FENCED_SINCE
    return respondInOrder(
      mapCompletion(addForProducer(request, context), (errorOf) =>
        addPartitionsToTxnResponse({
          resultsByTopicV3AndBelow: topicResults(request.v3AndBelowTopics, (topic, partition) =>
            withOldFencingError(errorOf(topic, partition), knowsProducerFenced),
          ),
        }),
      ),
    )
  },
}

function addForProducer(
  request: AddPartitionsToTxnRequest,
  context: NodeContext,
): MaybeCompletion<PartitionErrors> {
  const transactionalId = request.v3AndBelowTransactionalId
  if (!context.may('write', transactionalIdResource(transactionalId))) {
    return () => ErrorCode.TRANSACTIONAL_ID_AUTHORIZATION_FAILED
  }
  const transaction = addPartitionsToTxnRequestTransaction({
    transactionalId,
    producerId: request.v3AndBelowProducerId,
    producerEpoch: request.v3AndBelowProducerEpoch,
    topics: request.v3AndBelowTopics,
  })
  const mayWrite = (topic: string): boolean =>
    !isInternalTopic(topic) && context.may('write', topicResource(topic))
  return addOrVerify(transaction, 0, context.services, mayWrite)
}
