import { DecodeError, Reader } from '@samsa/protocol'
import type { Member } from './member.ts'

const NO_TOPICS: ReadonlySet<string> = new Set()

/** The parts of a group that are needed to read its members' subscriptions. */
export interface Subscribers {
  readonly isConsumerGroup: boolean
  /** The group's selected assignment protocol; null until one is selected. */
  readonly protocol: string | null
  readonly members: ReadonlyMap<string, Pick<Member, 'metadataFor'>>
}

/**
 * Returns the topics that a consumer group's members subscribe to. Offsets of these topics do not expire while the
 * group is active (KIP-211). Returns null if the topics are unknown: the protocol type is not `consumer`, or the
 * metadata cannot be parsed.
 */
export function subscribedTopics(group: Subscribers): ReadonlySet<string> | null {
  if (!group.isConsumerGroup) return null
  if (group.members.size === 0) return NO_TOPICS
  if (group.protocol === null) return null
  const topics = new Set<string>()
  for (const member of group.members.values()) {
    const metadata = member.metadataFor(group.protocol)
    if (metadata === undefined || !addTopics(metadata, topics)) return null
  }
  return topics
}

/** Reads the prefix that all subscription versions share: the version and the topics. */
function addTopics(metadata: Uint8Array, topics: Set<string>): boolean {
  try {
    const reader = new Reader(metadata)
    reader.int16()
    for (let left = reader.array(2); left > 0; left--) topics.add(reader.string())
    return true
  } catch (error) {
    if (error instanceof DecodeError) return false
    throw error
  }
}
