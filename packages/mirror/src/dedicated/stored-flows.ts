import { Admin, TopicStore } from '@samsa/client'
import type { ClientOptionsByKind } from '@samsa/client/properties'
import { parseConfig, type Properties } from '@samsa/connect/api'
import { compileTopicFilter } from '../flow/filters.ts'
import { topicKeys } from '../flow/keys.table.ts'
import { isTrue } from './planned-flow.ts'

const CONFIG_TOPIC = /^mm2-configs\..+\.internal$/

/** Returns the source connector's config of each enabled flow that has run into a cluster, with Samsa or with Apache Kafka. */
export async function readStoredFlows(
  clients: ClientOptionsByKind,
): Promise<readonly Properties[]> {
  const admin = new Admin(clients.admin)
  const topics = await admin.listTopics().finally(() => admin.close())
  const configs = await Promise.all(
    topics
      .filter(({ name }) => CONFIG_TOPIC.test(name))
      .map(({ name }) => readConfig(clients, name)),
  )
  return configs.filter((config) => isTrue(config['enabled']))
}

async function readConfig(clients: ClientOptionsByKind, topic: string): Promise<Properties> {
  const decoder = new TextDecoder()
  const read = Promise.withResolvers<void>()
  let latest: Uint8Array | null = null
  const store = new TopicStore({
    ...clients,
    topic,
    replay(records) {
      for (const { key, value } of records)
        if (key !== null && decoder.decode(key) === 'connector-MirrorSourceConnector')
          latest = value
    },
    onError: read.reject,
  })
  await Promise.race([store.start(), read.promise]).finally(() => store.close())
  return latest === null
    ? {}
    : ((JSON.parse(decoder.decode(latest)) as { properties?: Properties }).properties ?? {})
}

/** Returns the topics that a connector with this config would copy. Throws `ConfigError`. */
export function selectTopics(config: Properties, topics: readonly string[]): readonly string[] {
  return topics.filter(compileTopicFilter(parseConfig(topicKeys, config).config))
}
