import { type Reassignment, type TopicDescription, valueOf } from '@samsa/client'
import { podSetKind } from '@samsa/operator/test-support'
import type { User } from './user.ts'

export interface KafkaState {
  readonly topics: readonly TopicDescription[]
  readonly moving: readonly Reassignment[]
  /** The throttle configs that are set, by topic and key. The cluster-wide rates have an empty topic. */
  readonly throttles: ReadonlyMap<string, string>
}

/** Returns undefined if the cluster does not respond. */
export function readKafkaState({ world }: User): Promise<KafkaState | undefined> {
  return world.tryAdmin(async (admin) => {
    const moving = await admin.listPartitionReassignments()
    const topics = await admin.listTopics()
    const keysOf = (last: string) =>
      ['leader', 'follower'].map((side) => `${side}.replication.throttled.${last}`)
    const queries = [
      { type: 'broker', name: '', keys: keysOf('rate') } as const,
      ...topics.map(({ name }) => ({ type: 'topic', name, keys: keysOf('replicas') }) as const),
    ]
    const throttles = (await admin.describeConfigs(queries)).flatMap((outcome, at) =>
      valueOf(outcome)
        .filter(({ source, value }) => source.startsWith('DYNAMIC') && value)
        .map(({ name, value }) => [`${queries[at]!.name} ${name}`, value!] as const),
    )
    return { topics, moving, throttles: new Map(throttles) }
  })
}

/** Lists the brokers in the pool's StrimziPodSet; undefined while it does not exist. */
export function listBrokerIds({ api }: User): number[] | undefined {
  const set = api.all(podSetKind).find(({ metadata }) => metadata.name.endsWith('-broker'))
  return set?.spec.pods.map(({ metadata }) => Number(metadata.name.split('-').at(-1)))
}
