import {
  describeConfigsApi,
  describeConfigsRequest,
  describeConfigsRequestResource,
  incrementalAlterConfigsApi,
  incrementalAlterConfigsRequest,
  incrementalAlterConfigsRequestResource,
  incrementalAlterConfigsRequestResourceConfig,
} from '@samsa/protocol'
import type { PlainClient } from '../../support/plain-client.ts'

/** The test's config changes: two for brokers, one for client metrics and one for a group. */
const changes: readonly (readonly [type: number, name: string, key: string, value: string])[] = [
  [4, '', 'message.max.bytes', '3000000'],
  [4, '1', 'log.flush.interval.ms', '60000'],
  [16, 'subscription', 'interval.ms', '5000'],
  [32, 'readers', 'consumer.session.timeout.ms', '50000'],
]
/** The DescribeConfigs source codes that mean a config is not set dynamically: static broker config and default. */
const notSet: readonly number[] = [4, 5]

/** Applies all of `changes`. Throws if the broker rejects one. */
export async function alterResources(client: PlainClient): Promise<void> {
  const resources = changes.map(([resourceType, resourceName, name, value]) =>
    incrementalAlterConfigsRequestResource({
      resourceType,
      resourceName,
      configs: [incrementalAlterConfigsRequestResourceConfig({ name, value })],
    }),
  )
  const request = incrementalAlterConfigsRequest({ resources })
  const { responses } = await client.send(incrementalAlterConfigsApi, request)
  const rejected = responses.find(({ errorCode }) => errorCode !== 0)
  if (rejected !== undefined) throw new Error(rejected.errorMessage ?? String(rejected.errorCode))
}

/**
 * Returns the dynamic configs of the resources that `alterResources` changes, as resource type, name and config: `4
 * "" message.max.bytes=3000000`.
 */
export async function resourceConfigs(client: PlainClient): Promise<readonly string[]> {
  const resources = changes.map(([resourceType, resourceName]) =>
    describeConfigsRequestResource({ resourceType, resourceName, configurationKeys: null }),
  )
  const { results } = await client.send(describeConfigsApi, describeConfigsRequest({ resources }))
  return results.flatMap(({ resourceType, resourceName, configs }) =>
    configs
      .filter(({ configSource }) => !notSet.includes(configSource))
      .map(({ name, value }) => `${resourceType} "${resourceName}" ${name}=${value}`)
      .toSorted(),
  )
}
