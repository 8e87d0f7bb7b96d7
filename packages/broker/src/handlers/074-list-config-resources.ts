import { respondWith } from '@samsa/base'
import {
  ErrorCode,
  listConfigResourcesApi,
  listConfigResourcesResponse,
  listConfigResourcesResponseConfigResource,
} from '@samsa/protocol'
import type { ListConfigResourcesRequest, ListConfigResourcesResponse } from '@samsa/protocol'
import { resourceType } from '@samsa/config'
import type { NodeContext, NodeHandler } from './services.ts'
import { ListenerView } from '../handler-support/listener-view.ts'
import type { MetadataImage } from '@samsa/metadata'
import { CLUSTER } from '../security/authorizer.ts'

/** Resource types in the order in which Kafka lists them. */
const { group, clientMetrics, brokerLogger, broker, topic } = resourceType
const types: readonly number[] = [group, clientMetrics, brokerLogger, broker, topic]

/**
 * Lists the resources of one type: all brokers and topics, but only those groups and client metrics subscriptions
 * that have configs.
 */
function namesOf(type: number, image: MetadataImage, context: NodeContext): string[] {
  switch (type) {
    case broker:
    case brokerLogger:
      return new ListenerView(image, context).brokers.map(({ id }) => String(id))
    case topic:
      return [...image.topics.values()].map(({ name }) => name)
    default:
      return [...image.configs.resources()]
        .filter((resource) => resource.type === type)
        .map(({ name }) => name)
  }
}

/**
 * ListConfigResources, v0-1 (KIP-1142). Lists config resources by type. Version 0, formerly
 * ListClientMetricsResources, supports only client metrics.
 */
export const listConfigResourcesHandler: NodeHandler<
  ListConfigResourcesRequest,
  ListConfigResourcesResponse
> = {
  api: listConfigResourcesApi,
  versions: [0, 1],

  admit({ resourceTypes }, context) {
    const { metadata } = context.services
    if (!context.may('describeConfigs', CLUSTER)) {
      const errorCode = ErrorCode.CLUSTER_AUTHORIZATION_FAILED
      return respondWith(listConfigResourcesResponse({ errorCode }))
    }
    const known = context.version === 0 ? [clientMetrics] : types
    if (resourceTypes.some((type) => !known.includes(type))) {
      return respondWith(listConfigResourcesResponse({ errorCode: ErrorCode.UNSUPPORTED_VERSION }))
    }
    const image = metadata.image()
    const configResources = known
      .filter((type) => resourceTypes.length === 0 || resourceTypes.includes(type))
      .flatMap((type) =>
        namesOf(type, image, context).map((resourceName) =>
          listConfigResourcesResponseConfigResource({ resourceName, resourceType: type }),
        ),
      )
    return respondWith(listConfigResourcesResponse({ configResources }))
  },
}
