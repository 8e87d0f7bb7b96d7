/** What `samsa group` and `samsa status` do differently for a Kafka Streams application. */
import { escapeUnprintable } from '@samsa/base'
import type { Admin, GroupListing } from '@samsa/client'
import type { Terminal } from '../frame/terminal.ts'

export const NOT_READY = 'NotReady'
export const NOT_READY_REASON =
  "a topic of its topology is missing or has the wrong partition count; the application's log names it"

/** Foreign-key joins repartition through their subscription topics. */
const REPARTITION_SUFFIX = /-(repartition|subscription-(registration|response)(-\d+)?-topic)$/i

export function warnOfUnreadyGroups(
  groups: readonly Pick<GroupListing, 'groupId' | 'state'>[],
): readonly string[] {
  return groups
    .filter(({ state }) => state === NOT_READY)
    .map(({ groupId }) =>
      escapeUnprintable(`streams group ${groupId} runs no tasks: ${NOT_READY_REASON}`),
    )
}

interface OffsetMove {
  readonly topic: string
  readonly before: number | null
  readonly offset: number
}

/**
 * Keeps a reset of all offsets from rewinding the repartition topics of a Kafka Streams application. The application
 * writes their records again when it rereads its input, so it would process them twice.
 */
export async function withoutRepartitionRewinds<Move extends OffsetMove>(
  admin: Admin,
  terminal: Terminal,
  groupId: string,
  moves: readonly Move[],
): Promise<readonly Move[]> {
  const rewinds = moves.filter(({ before, offset }) => offset < (before ?? 0))
  if (rewinds.length === 0) return moves
  const isInternal = await findRepartitionTopics(admin, groupId)
  const omitted = new Set(rewinds.filter(({ topic }) => isInternal(topic)))
  if (omitted.size === 0) return moves
  const topics = [...new Set([...omitted].map(({ topic }) => topic))].join(', ')
  terminal.printMessage(
    `Not rewinding ${topics}: Kafka Streams would process the records of a repartition topic twice. Use --topic to ` +
      'rewind it anyway. The application keeps its state, so input that it reads again is counted again.',
  )
  return moves.filter((move) => !omitted.has(move))
}

async function findRepartitionTopics(
  admin: Admin,
  groupId: string,
): Promise<(topic: string) => boolean> {
  const group = (await admin.describeGroups([groupId])).get(groupId)!
  // With the classic protocol the broker has no topology, but Kafka Streams names these topics after the group.
  if (!group.ok || group.value.type !== 'streams')
    return (topic) =>
      topic.startsWith(`${groupId}-`) && REPARTITION_SUFFIX.test(topic.slice(groupId.length + 1))
  const described = (await admin.describeStreamsGroups([groupId])).get(groupId)!
  if (!described.ok) throw described.failure
  const { subtopologies } = described.value
  return (topic) => subtopologies.some((it) => it.repartitionSourceTopics.includes(topic))
}
