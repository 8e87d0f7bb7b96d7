/** Gives topics the configs that keep producers, retention and compaction away until a restore has finished. */
import { type ConfigChange, RESTORE_CONFIGS, valueOf } from '@samsa/client'
import { ErrorCode } from '@samsa/protocol'
import type { Configs } from '../format/manifest.ts'
import { TopicSentences } from './errors.ts'
import {
  type ExistingTopic,
  findConflict,
  HAS_RECORDS,
  readExisting,
  valuesOf,
} from './existing-topics.ts'
import type { TargetCluster, TargetTopic } from './plan.ts'

/** Brokers accept this config only together with the final retention, so it is set last. */
const COPY_DISABLE = 'remote.log.copy.disable'

const nameOf = ({ source }: TargetTopic): string => source.name

/** The final configs that already apply during the restore. */
export const earlyConfigsOf = ({ configs }: TargetTopic): Configs =>
  Object.fromEntries(
    Object.entries(configs).filter(([key]) => !(key in RESTORE_CONFIGS) && key !== COPY_DISABLE),
  )

/** The change that replaces the lock with the topic's configs. */
export function buildOpening({ source, configs }: TargetTopic): ConfigChange {
  const remove = Object.keys(RESTORE_CONFIGS).filter((key) => !(key in configs))
  return { type: 'topic', name: source.name, set: configs, remove }
}

/** Creates the topics, or takes over those that exist. Any of them may have changed since `checkTargets`. */
export async function lockTopics(
  cluster: TargetCluster,
  topics: readonly TargetTopic[],
): Promise<ReadonlyMap<string, ExistingTopic>> {
  const created = await cluster.admin.createTopics(
    topics.map((topic) => ({
      name: nameOf(topic),
      partitions: topic.source.partitionCount,
      replicationFactor: topic.replicationFactor,
      configs: { ...earlyConfigsOf(topic), ...RESTORE_CONFIGS },
    })),
  )
  const taken = topics.filter((topic) => {
    const outcome = created.get(nameOf(topic))!
    if (outcome.ok) return false
    if (outcome.failure.errorCode === ErrorCode.TOPIC_ALREADY_EXISTS) return true
    throw outcome.failure
  })
  await takeOver(cluster, taken)
  const counts = new Map(topics.map(({ source }) => [source.name, source.partitionCount]))
  return readExisting(cluster, topics.map(nameOf), ({ topicId, logs }, name) => {
    const outcome = created.get(name)!
    return logs.length >= counts.get(name)! && (!outcome.ok || outcome.value.topicId === topicId)
  })
}

async function takeOver(cluster: TargetCluster, topics: readonly TargetTopic[]): Promise<void> {
  const { admin } = cluster
  const conflicts = new TopicSentences()
  const before = await readExisting(cluster, topics.map(nameOf))
  const existingOf = (topic: TargetTopic): ExistingTopic => before.get(nameOf(topic))!
  for (const topic of topics) {
    const conflict = findConflict(topic.source, existingOf(topic))
    if (conflict !== undefined) conflicts.add(nameOf(topic), conflict)
  }
  conflicts.throwIfAny()

  const open = topics.filter((topic) => !existingOf(topic).isLocked)
  const names = open.map(nameOf)
  valuesOf(
    await admin.alterConfigs(names.map((name) => ({ type: 'topic', name, set: RESTORE_CONFIGS }))),
  )
  // If a producer was faster than the lock, the topic gets its configs back.
  const after = await readExisting(cluster, names, ({ isLocked }) => isLocked)
  const lost = open.filter((topic) => !after.get(nameOf(topic))!.isEmpty)
  const undo = lost.map((topic) => buildOpening({ ...topic, configs: existingOf(topic).configs }))
  valuesOf(await admin.alterConfigs(undo))
  for (const topic of lost) conflicts.add(nameOf(topic), HAS_RECORDS)
  conflicts.throwIfAny()

  const short = topics.filter((it) => existingOf(it).logs.length < it.source.partitionCount)
  const more = short.map(({ source }) => ({ name: source.name, partitions: source.partitionCount }))
  for (const outcome of (await admin.createPartitions(more)).values())
    // A retry of a request that has succeeded gets this error.
    if (outcome.ok || outcome.failure.errorCode !== ErrorCode.INVALID_PARTITIONS) valueOf(outcome)
}
