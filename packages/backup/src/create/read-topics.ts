import { ZERO_UUID } from '@samsa/base'
import {
  type Acl,
  type Admin,
  type ConfigEntry,
  findUnfinishedRestore,
  type TopicDescription,
} from '@samsa/client'
import { ErrorCode } from '@samsa/protocol'
import { BackupError } from '../errors.ts'
import { type Configs, type Gap, INHERITED_KEYS } from '../format/manifest.ts'
import { matchesAny } from '../name-patterns.ts'
import { isUnauthorized, unreadable } from './gaps.ts'
import type { BackupOptions } from './options.ts'
import { SCHEMAS_TOPIC, type SourceTopic } from './topic-roles.ts'

/** Each topic's response has about 40 configs with their synonyms. */
const TOPICS_PER_REQUEST_MAX = 100
/** The brokers own this topic, but do not report it as internal. */
const REMOTE_METADATA_TOPIC = '__remote_log_metadata'

const BEING_RESTORED = 'Its restore is unfinished. Finish the restore, or delete the topic.'

type TopicFilter = Pick<BackupOptions, 'topics' | 'excludedTopics'>

export function isChosen({ topics, excludedTopics = [] }: TopicFilter, name: string): boolean {
  if (name === REMOTE_METADATA_TOPIC || matchesAny(excludedTopics, name)) return false
  return name === SCHEMAS_TOPIC || matchesAny(orAll(topics), name)
}

export const orAll = (patterns: readonly string[] = []): readonly string[] =>
  patterns.length === 0 ? ['*'] : patterns

/** Returns a name that matches the pattern, and that only an ACL for all such names covers. */
export const probeNameOf = (pattern: string): string => pattern.replaceAll('*', '0-backup-probe')

export function pickConfigs(
  entries: readonly ConfigEntry[],
  isWanted: (entry: ConfigEntry) => boolean,
): Configs {
  const wanted = entries.filter((it) => it.value !== null && !it.isSensitive && isWanted(it))
  return Object.fromEntries(wanted.map(({ name, value }) => [name, value!]))
}

/** Lists the chosen topics with their configs. */
export async function readTopics(
  admin: Admin,
  selection: TopicFilter,
  gaps: Gap[],
): Promise<SourceTopic[]> {
  const listed = (await admin.listTopics()).filter(
    ({ name, isInternal }) => !isInternal && isChosen(selection, name),
  )
  if (listed.some(({ topicId }) => topicId === ZERO_UUID))
    throw new BackupError(
      'BACKUP_REFUSED',
      'The cluster reports no topic IDs, so a recreated topic would be mistaken for the old one. Backups need Apache Kafka 2.8 or later, also as inter.broker.protocol.version. Copy the topics with "samsa mirror" instead.',
    )
  const topics: SourceTopic[] = []
  while (listed.length > 0) {
    const some = listed.splice(0, TOPICS_PER_REQUEST_MAX)
    const outcomes = await admin.describeConfigs(some.map(({ name }) => ({ type: 'topic', name })))
    for (const [index, outcome] of outcomes.entries()) {
      const topic = some[index]!
      if (outcome.ok) {
        // A backup of an unfinished restore would have only a part of the records.
        if (findUnfinishedRestore(outcome.value) !== undefined)
          gaps.push(unreadable('topics', `topic ${topic.name}`, BEING_RESTORED, topic.name))
        else topics.push(toSourceTopic(topic, outcome.value))
      } else if (isUnauthorized(outcome.failure))
        gaps.push(unreadable('topics', `topic ${topic.name}`, outcome.failure, topic.name))
      else if (outcome.failure.errorCode !== ErrorCode.UNKNOWN_TOPIC_OR_PARTITION)
        throw outcome.failure
    }
  }
  return topics
}

function toSourceTopic(
  { name, topicId, partitions }: TopicDescription,
  entries: readonly ConfigEntry[],
): SourceTopic {
  const isOwn = ({ source }: ConfigEntry): boolean => source === 'DYNAMIC_TOPIC_CONFIG'
  // A partition has more replicas while it is being reassigned.
  const replicaCounts = new Set(partitions.map(({ replicas }) => replicas.length))
  return {
    name,
    topicId,
    partitionCount: partitions.length,
    replicationFactor: Math.min(...replicaCounts),
    configs: pickConfigs(entries, isOwn),
    inheritedConfigs: pickConfigs(entries, (it) => !isOwn(it) && INHERITED_KEYS.includes(it.name)),
  }
}

/**
 * Brokers silently leave out of a listing the topics that a user may not describe. Only a request by name shows that,
 * so this tries a name for each pattern and each DENY rule, and the topics that have disappeared since the last backup.
 */
export async function findHiddenTopics(
  admin: Admin,
  selection: TopicFilter,
  acls: readonly Acl[],
  disappeared: readonly string[],
): Promise<Gap[]> {
  const denied = acls
    .filter((acl) => acl.permission === 'deny' && acl.resourceType === 'topic')
    .map(({ resourceName, patternType }) => resourceName + (patternType === 'prefixed' ? '*' : ''))
  const patterns = [...new Set([...orAll(selection.topics), ...denied, ...disappeared])].filter(
    (pattern) => isChosen(selection, probeNameOf(pattern)),
  )
  const outcomes = await admin.describeTopics(patterns.map(probeNameOf))
  return patterns.flatMap((pattern) => {
    const outcome = outcomes.get(probeNameOf(pattern))
    if (outcome === undefined || outcome.ok || !isUnauthorized(outcome.failure)) return []
    if (!pattern.includes('*'))
      return unreadable('topics', `topic ${pattern}`, outcome.failure, pattern)
    const what = pattern === '*' ? 'any topic' : `any topic named ${pattern}`
    return unreadable('topics', `${what} that is hidden from the user`, outcome.failure)
  })
}
