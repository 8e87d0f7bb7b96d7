import { Admin, TopicStore } from '@samsa/client'
import type { ClientOptionsByKind } from '@samsa/client/properties'
import { parseConfig, type Properties } from '@samsa/connect/api'
import { compileTopicFilter } from '../flow/filters.ts'
import { topicKeys } from '../flow/keys.table.ts'
import { isTrue } from './planned-flow.ts'

const CONFIG_TOPIC = /^mm2-configs\..+\.internal$/

/** Reads the MirrorSourceConnector configs of enabled flows that Samsa or Apache Kafka has stored in a cluster. */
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
  const isWanted = (key: string): boolean => key === 'connector-MirrorSourceConnector'
  const [latest = '{}'] = (await readLatest(clients, topic, isWanted)).values()
  return (JSON.parse(latest) as { properties?: Properties }).properties ?? {}
}

/** Returns the source topics that have offsets in a worker's offsets topic, each with its ID if that is stored. */
export async function readCopiedTopics(
  clients: ClientOptionsByKind,
  topic: string,
): Promise<ReadonlyMap<string, string | undefined>> {
  const admin = new Admin(clients.admin)
  const described = await admin.describeTopics([topic]).finally(() => admin.close())
  if (described.get(topic)?.ok !== true) return new Map()
  const isWanted = (key: string): boolean => key.startsWith('["MirrorSourceConnector",')
  return new Map(
    [...(await readLatest(clients, topic, isWanted))].map(([key, value]) => [
      (JSON.parse(key) as [string, { topic: string }])[1].topic,
      (JSON.parse(value) as { samsa_topic_id?: string } | null)?.samsa_topic_id || undefined,
    ]),
  )
}

/** Returns those of the topics that exist and have records. */
export async function listFilledTopics(
  clients: ClientOptionsByKind,
  topics: readonly string[],
): Promise<readonly string[]> {
  const admin = new Admin(clients.admin)
  const wanted = new Set(topics)
  try {
    const all = (await admin.listTopics())
      .filter(({ name }) => wanted.has(name))
      .flatMap(({ name, partitions }) =>
        partitions.map((_, at) => ({ topic: name, partition: at })),
      )
    const list = async (at: 'earliest' | 'latest'): Promise<number[]> =>
      (await admin.listOffsets(all.map((each) => ({ ...each, at })))).map((outcome) =>
        outcome.ok ? outcome.value.offset : NaN,
      )
    const [starts, ends] = [await list('earliest'), await list('latest')]
    return [...new Set(all.filter((_, at) => ends[at]! > starts[at]!).map(({ topic }) => topic))]
  } finally {
    admin.close()
  }
}

async function readLatest(
  clients: ClientOptionsByKind,
  topic: string,
  isWanted: (key: string) => boolean,
): Promise<ReadonlyMap<string, string>> {
  const decoder = new TextDecoder()
  const read = Promise.withResolvers<void>()
  const latest = new Map<string, string>()
  const store = new TopicStore({
    ...clients,
    topic,
    replay(records) {
      for (const { key, value } of records) {
        const name = key === null ? '' : decoder.decode(key)
        if (value === null) latest.delete(name)
        else if (isWanted(name)) latest.set(name, decoder.decode(value))
      }
    },
    onError: read.reject,
  })
  await Promise.race([store.start(), read.promise]).finally(() => store.close())
  return latest
}

/** Returns the topics that a connector with this config would copy. Throws `ConfigError`. */
export function selectTopics(config: Properties, topics: readonly string[]): readonly string[] {
  return topics.filter(compileTopicFilter(parseConfig(topicKeys, config).config))
}
