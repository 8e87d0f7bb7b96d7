import type { ConfigChange, PlannedReassignment } from '@samsa/client'

const RATES = ['leader.replication.throttled.rate', 'follower.replication.throttled.rate']
const LEADERS = 'leader.replication.throttled.replicas'
const FOLLOWERS = 'follower.replication.throttled.replicas'

export const newReplicas = ({ replicas, from }: PlannedReassignment): readonly number[] =>
  replicas.filter((id) => !from.includes(id))

/**
 * Builds the replication throttle configs for these reassignments (KIP-73). Existing replicas are throttled as
 * leaders, because any of them may lead, and new replicas as followers.
 */
export function throttleChanges(
  moves: readonly PlannedReassignment[],
  brokerIds: readonly number[],
  bytesPerSecond: number,
): readonly ConfigChange[] {
  const rates = Object.fromEntries(RATES.map((key) => [key, String(bytesPerSecond)]))
  const ofTopics = [...Map.groupBy(moves, ({ topic }) => topic)].map(([name, ofTopic]) => {
    const listed = (idsOf: (move: PlannedReassignment) => readonly number[]): string =>
      ofTopic.flatMap((move) => idsOf(move).map((id) => `${move.partition}:${id}`)).join(',')
    const set = { [LEADERS]: listed(({ from }) => from), [FOLLOWERS]: listed(newReplicas) }
    return { type: 'topic', name, set } as const
  })
  const ofBrokers = brokerIds.map((id) => ({ type: 'broker', name: `${id}`, set: rates }) as const)
  return [...ofBrokers, ...ofTopics]
}

export function toConfigDeletions(changes: readonly ConfigChange[]): readonly ConfigChange[] {
  return changes.map(({ type, name, set = {} }) => ({ type, name, remove: Object.keys(set) }))
}
