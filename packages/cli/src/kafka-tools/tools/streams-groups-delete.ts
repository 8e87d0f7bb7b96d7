/** Deletes streams groups and their internal topics. */
import type { Admin, StreamsGroupDescription } from '@samsa/client'
import { failedWith } from '@samsa/client/checks'
import { describeException, illegalArgument } from '../java-exception.ts'
import type { ToolContext } from '../tool.ts'
import { asExecutionException } from './consumer-groups-calls.ts'
import { checkGroupDeletion, deleteCheckedGroups, printGroupDeletion } from './group-deletion.ts'

/** The endings of the names that Kafka Streams gives its internal topics. */
const INTERNAL_SUFFIX =
  /-(changelog|repartition|subscription-(registration|response)-topic|KTABLE-FK-JOIN-SUBSCRIPTION-(REGISTRATION|RESPONSE)-\d+-topic)$/

export async function deleteStreamsGroups(context: ToolContext, admin: Admin): Promise<void> {
  const { args, print } = context
  const checked = await checkGroupDeletion(args, admin, 'streams', (groupId) =>
    illegalArgument(`Group '${groupId}' does not exist or is not a streams group.`),
  )
  // The topology names the internal topics, and is deleted with its group.
  const topicsByGroup = args.has('delete-all-internal-topics')
    ? await fetchInternalTopics(context, admin, checked.groupIds)
    : new Map<string, readonly string[]>()
  const deleted = await deleteCheckedGroups(admin, checked)
  const owners = deleted.groupIds.filter((groupId) => topicsByGroup.has(groupId))
  const failures = new Map<string, Error>()
  for (const groupId of owners) {
    for (const [topic, outcome] of await admin.deleteTopics(topicsByGroup.get(groupId)!)) {
      if (outcome.ok) continue
      print(`Failed to delete internal topic: ${topic}`)
      if (!failures.has(groupId)) failures.set(groupId, outcome.failure)
    }
  }
  printGroupDeletion(context, 'streams', deleted)
  if (owners.length === 0) return
  if (failures.size === 0) {
    return print(
      `Deletion of associated internal topics of the streams groups ('${owners.join("', '")}') was successful.`,
    )
  }
  print('Deletion of some associated internal topics failed:')
  for (const [groupId, error] of failures) {
    print(
      `* Internal topics of the streams group '${groupId}' could not be deleted due to: ${describeException(error)}`,
    )
  }
}

/** Deletes the topics that `--delete-all-internal-topics` or `--delete-internal-topic` selects. */
export async function deleteSelectedInternalTopics(
  context: ToolContext,
  admin: Admin,
  group: StreamsGroupDescription,
): Promise<void> {
  const { args, print } = context
  const wanted = args.has('delete-all-internal-topics')
    ? listInternalTopics(group)
    : args.all('delete-internal-topic')
  const outcomes = await admin.deleteTopics(keepOwnTopics(context, group, wanted))
  const first = outcomes.values().find((outcome) => !outcome.ok)
  if (first === undefined) return
  const reason = failedWith('UNKNOWN_TOPIC_OR_PARTITION', first)
    ? 'because the topics do not exist.'
    : `due to ${asExecutionException(first.failure).message}`
  print(`\nError: Deleting internal topics for group '${group.groupId}' failed ${reason}`)
}

/** Returns the topics that may be deleted with each group. Omits a group without any. */
async function fetchInternalTopics(
  context: ToolContext,
  admin: Admin,
  groupIds: readonly string[],
): Promise<ReadonlyMap<string, readonly string[]>> {
  const topicsByGroup = new Map<string, readonly string[]>()
  for (const [groupId, outcome] of await admin.describeStreamsGroups(groupIds)) {
    if (outcome.ok) {
      const topics = keepOwnTopics(context, outcome.value, listInternalTopics(outcome.value))
      if (topics.length > 0) topicsByGroup.set(groupId, topics)
    } else {
      const { message } = asExecutionException(outcome.failure)
      context.print(`\nError: Retrieving internal topics failed due to ${message}`)
    }
  }
  return topicsByGroup
}

export function listInputTopics({ subtopologies }: StreamsGroupDescription): ReadonlySet<string> {
  return new Set(subtopologies.flatMap(({ sourceTopics }) => sourceTopics))
}

/** Lists a topology's repartition and changelog topics, except input topics that serve as a table's changelog. */
function listInternalTopics(group: StreamsGroupDescription): readonly string[] {
  const inputTopics = listInputTopics(group)
  return group.subtopologies
    .flatMap((it) => [...it.repartitionSourceTopics, ...it.changelogTopics])
    .filter((topic) => !inputTopics.has(topic))
}

/**
 * Returns the topics that belong to a group, and prints an error for each other one. Neither check suffices alone: a
 * member can declare any topic as internal, and the topics of the group `app-v2` also start with `app-`.
 */
function keepOwnTopics(
  { print }: ToolContext,
  group: StreamsGroupDescription,
  topics: readonly string[],
): readonly string[] {
  const { groupId } = group
  const internal = new Set(listInternalTopics(group))
  return [...new Set(topics)].filter((topic) => {
    if (!internal.has(topic)) {
      print(
        `\nError: The topic '${topic}' is not an internal topic of the group '${groupId}' and will not be deleted. Use kafka-topics to delete other topics.`,
      )
      return false
    }
    if (topic.startsWith(`${groupId}-`) && INTERNAL_SUFFIX.test(topic)) return true
    print(
      `\nError: The internal topic '${topic}' is not inferred as internal and thus will not be deleted with the group '${groupId}'.`,
    )
    return false
  })
}
