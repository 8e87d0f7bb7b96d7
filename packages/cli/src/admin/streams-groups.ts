/** What `samsa group` and `samsa status` do differently for a Kafka Streams application. */
import { escapeUnprintable } from '@samsa/base'
import type { Admin, GroupListing, PartitionReset } from '@samsa/client'
import type { Terminal } from '../frame/terminal.ts'

export const NOT_READY = 'NotReady'
export const NOT_READY_REASON =
  "a topic of its topology is missing or has the wrong partition count; the application's log names it"

export function warnOfUnreadyGroups(
  groups: readonly Pick<GroupListing, 'groupId' | 'state'>[],
): readonly string[] {
  return groups
    .filter(({ state }) => state === NOT_READY)
    .map(({ groupId }) =>
      escapeUnprintable(`streams group ${groupId} runs no tasks: ${NOT_READY_REASON}`),
    )
}

/**
 * Leaves the repartition topics of a Kafka Streams application out of a reset of all its offsets. The application
 * writes their records again when it rereads its input, so it would process them twice.
 */
export async function withoutRepartitionTopics(
  admin: Admin,
  terminal: Terminal,
  groupId: string,
  resets: readonly PartitionReset[],
): Promise<readonly PartitionReset[]> {
  const isInternal = await findRepartitionTopics(admin, groupId)
  const kept = resets.filter(({ topic }) => !isInternal(topic))
  if (kept.length < resets.length) {
    terminal.printMessage(
      'The repartition topics of this Kafka Streams application are not reset, and it keeps its state, such as counts.',
    )
  }
  return kept
}

async function findRepartitionTopics(
  admin: Admin,
  groupId: string,
): Promise<(topic: string) => boolean> {
  const group = (await admin.describeGroups([groupId])).get(groupId)!
  // With the classic protocol the broker has no topology, but Kafka Streams names these topics after the group.
  if (!group.ok || group.value.type !== 'streams')
    return (topic) => topic.startsWith(`${groupId}-`) && topic.endsWith('-repartition')
  const described = (await admin.describeStreamsGroups([groupId])).get(groupId)!
  if (!described.ok) throw described.failure
  const { subtopologies } = described.value
  return (topic) => subtopologies.some((it) => it.repartitionSourceTopics.includes(topic))
}
