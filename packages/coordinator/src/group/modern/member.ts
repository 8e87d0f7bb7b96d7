/** The member epoch with which a member joins or rejoins. */
export const JOIN_EPOCH = 0
export const LEAVE_EPOCH = -1
/** The member epoch of a static member that has left and keeps its assignment until its session ends. */
export const STATIC_LEAVE_EPOCH = -2

/** A shorter heartbeat interval for a member that is waiting for its assignment, so that it gets it sooner. */
export const WAITING_INTERVAL_MS = 500

export interface TopicSubscription {
  /** The subscribed topic names, sorted and without duplicates. */
  readonly topics: readonly string[]
}

export interface ModernMember {
  readonly id: string
}

export interface SubscribedMember extends ModernMember {
  readonly metadata: TopicSubscription
}

/** Whether a member of a consumer or streams group has reached the target assignment of this epoch. */
export function isReconciled(
  { current }: { readonly current: { readonly state: string; readonly epoch: number } },
  assignmentEpoch: number,
): boolean {
  return current.state === 'Stable' && current.epoch === assignmentEpoch
}

export function sortTopics(topics: readonly string[]): readonly string[] {
  return topics
    .toSorted()
    .filter((topic, index, sorted) => index === 0 || topic !== sorted[index - 1])
}

export function hasSameTopics(one: TopicSubscription, other: TopicSubscription): boolean {
  return (
    one.topics === other.topics ||
    (one.topics.length === other.topics.length &&
      one.topics.every((topic, index) => topic === other.topics[index]))
  )
}

export function includesSorted(names: readonly string[], name: string): boolean {
  let low = 0
  for (let high = names.length; low < high;) {
    const middle = (low + high) >>> 1
    if (names[middle]! < name) low = middle + 1
    else high = middle
  }
  return names[low] === name
}
