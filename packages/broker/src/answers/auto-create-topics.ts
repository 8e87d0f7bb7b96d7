import {
  CLUSTER_METADATA,
  CONSUMER_OFFSETS,
  type CreateTopicsRequestTopic,
  createTopicsRequestTopic,
  createTopicsRequestTopicConfig,
  createTopicsApi,
  createTopicsRequest,
  ErrorCode,
  isInternalTopic,
} from '@samsa/protocol'
import type { NodeConfig } from '@samsa/config'
import type { NodeContext, NodeServices } from '../handlers/services.ts'
import { askForClient } from '../quorum/ask-for-client.ts'

const CREATION_MS_MAX = 30_000
/** Every controller since Kafka 2.8 serves it. */
const CREATION_VERSION = 7

/**
 * Makes topics that clients asked for without making them, with the node's defaults, and
 * `__consumer_offsets` with its own settings; other internal topics are made by those who use them, and
 * the folder of the metadata log is nobody else's.
 * Nobody waits: what is refused (too few brokers, a name that collides) is logged, and whoever asks
 * again tries again. With `client` the controller checks that client's rights, else this node's.
 */
export function autoCreateTopics(
  services: Pick<NodeServices, 'config' | 'logger' | 'refusedTopics' | 'toController'>,
  names: readonly string[],
  client?: NodeContext,
): void {
  const { config, logger, refusedTopics, toController } = services
  const topics = names
    .filter((name) => name === CONSUMER_OFFSETS || !isReserved(name))
    .map((name) => newTopic(name, config))
  if (topics.length === 0) return
  const request = createTopicsRequest({ topics, timeoutMs: CREATION_MS_MAX })
  const answered =
    client === undefined
      ? toController.ask(createTopicsApi, request)
      : askForClient(toController, client, createTopicsApi, CREATION_VERSION, request)
  answered.whenSettled(
    (answer) => {
      for (const { name, errorCode, errorMessage } of answer?.topics ?? []) {
        if (errorCode === ErrorCode.NONE) {
          logger.log('info', 'made a topic that was asked for', { topic: name })
        } else if (errorCode !== ErrorCode.TOPIC_ALREADY_EXISTS) {
          // Several who ask at once is how clients start.
          refusedTopics.tell(name, errorCode, errorMessage)
        }
      }
    },
    () => {},
  )
}

const isReserved = (name: string): boolean => name === CLUSTER_METADATA || isInternalTopic(name)

function newTopic(name: string, config: NodeConfig): CreateTopicsRequestTopic {
  if (name !== CONSUMER_OFFSETS) {
    return createTopicsRequestTopic({
      name,
      numPartitions: config.number('num.partitions'),
      replicationFactor: config.number('default.replication.factor'),
    })
  }
  const configs = {
    'cleanup.policy': 'compact',
    'compression.type': 'producer',
    'segment.bytes': String(config.number('offsets.topic.segment.bytes')),
  }
  return createTopicsRequestTopic({
    name,
    numPartitions: config.number('offsets.topic.num.partitions'),
    replicationFactor: config.number('offsets.topic.replication.factor'),
    configs: Object.entries(configs).map(([key, value]) =>
      createTopicsRequestTopicConfig({ name: key, value }),
    ),
  })
}
