/** A constraint that Kafka imposes between two group protocol settings. */
interface Comparison {
  readonly key: string
  readonly relation: 'greater than or equal to' | 'less than or equal to' | 'less than'
  readonly other: string
}

const atLeast = (key: string, other: string): Comparison => ({
  key,
  relation: 'greater than or equal to',
  other,
})
const atMost = (key: string, other: string): Comparison => ({
  key,
  relation: 'less than or equal to',
  other,
})

/** Builds the checks that a group setting lies between the values of its `min.` and `max.` configs. */
function bounded(type: string, setting: string): Comparison[] {
  const [value, min, max] = ['', 'min.', 'max.'].map((part) => `group.${type}.${part}${setting}`)
  if (value === undefined || min === undefined || max === undefined) return []
  return [atLeast(max, min), atLeast(value, min), atMost(value, max)]
}

function membership(type: string): Comparison[] {
  const heartbeat = `group.${type}.heartbeat.interval.ms`
  return [
    ...bounded(type, 'heartbeat.interval.ms'),
    ...bounded(type, 'session.timeout.ms'),
    { key: heartbeat, relation: 'less than', other: `group.${type}.session.timeout.ms` },
    ...bounded(type, 'assignment.interval.ms'),
  ]
}

/**
 * Builds the checks that a share group setting lies between its minimum and maximum. For these settings, Kafka
 * checks the maximum first.
 */
const shareSetting = (setting: string): Comparison[] => [
  atLeast(`group.share.max.${setting}`, `group.share.${setting}`),
  atLeast(`group.share.${setting}`, `group.share.min.${setting}`),
]

const comparisons: readonly Comparison[] = [
  ...['consumer', 'share', 'streams'].flatMap(membership),
  atMost('group.streams.num.standby.replicas', 'group.streams.max.standby.replicas'),
  ...['delivery.count.limit', 'partition.max.record.locks', 'record.lock.duration.ms'].flatMap(
    shareSetting,
  ),
  atLeast('group.share.max.share.sessions', 'group.share.max.size'),
]

function holds({ key, relation, other }: Comparison, number: (name: string) => number): boolean {
  switch (relation) {
    case 'greater than or equal to':
      return number(key) >= number(other)
    case 'less than or equal to':
      return number(key) <= number(other)
    case 'less than':
      return number(key) < number(other)
  }
}

/** Returns each violated constraint's key with Kafka's error message. */
export function groupConflicts(
  number: (name: string) => number,
): { readonly key: string; readonly message: string }[] {
  return comparisons
    .filter((comparison) => !holds(comparison, number))
    .map(({ key, relation, other }) => ({ key, message: `${key} must be ${relation} ${other}` }))
}
