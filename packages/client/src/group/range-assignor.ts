import type { TopicPartition } from '@samsa/base'

/** One group member's subscription. */
export interface MemberSubscription {
  readonly memberId: string
  readonly groupInstanceId: string | null
  readonly topics: readonly string[]
}

/**
 * Kafka's range assignor, as a pure function. For each topic, the subscribed members are sorted by ID, static
 * members first, and get consecutive partitions. If the partitions do not divide evenly, the first members get one
 * more. The result has an entry for every member.
 */
export function assignRanges(
  members: readonly MemberSubscription[],
  partitionsCount: ReadonlyMap<string, number>,
): ReadonlyMap<string, readonly TopicPartition[]> {
  const sorted = [...members].sort(byId)
  const assigned = new Map<string, TopicPartition[]>(
    sorted.map(({ memberId }): [string, TopicPartition[]] => [memberId, []]),
  )
  const topics = new Set(members.flatMap((member) => member.topics))
  for (const topic of [...topics].sort(byText)) {
    const count = partitionsCount.get(topic) ?? 0
    const interested = sorted.filter((member) => member.topics.includes(topic))
    const share = Math.floor(count / interested.length)
    const withOneMore = count % interested.length
    let next = 0
    interested.forEach(({ memberId }, index) => {
      const end = next + share + (index < withOneMore ? 1 : 0)
      while (next < end) assigned.get(memberId)!.push({ topic, partition: next++ })
    })
  }
  return assigned
}

function byId(one: MemberSubscription, other: MemberSubscription): number {
  const [left, right] = [one.groupInstanceId, other.groupInstanceId]
  if (left !== null && right !== null) return byText(left, right)
  if (left !== null) return -1
  if (right !== null) return 1
  return byText(one.memberId, other.memberId)
}

/** Compares by UTF-16 code unit, as Java does. */
function byText(one: string, other: string): number {
  if (one === other) return 0
  return one < other ? -1 : 1
}
