/** A parsed `*.replication.throttled.replicas` value: all replicas, or partition numbers by broker id. */
export type ThrottledReplicas = 'all' | ReadonlyMap<number, ReadonlySet<number>>

/** Parses an already validated list of throttled replicas; null if it is empty. */
export function throttledReplicasOf(list: readonly string[]): ThrottledReplicas | null {
  if (list.join('') === '*') return 'all'
  const byBroker = new Map<number, Set<number>>()
  for (const entry of list) {
    const [partition, broker] = entry.split(':').map(Number)
    if (partition === undefined || broker === undefined) continue
    byBroker.set(broker, (byBroker.get(broker) ?? new Set<number>()).add(partition))
  }
  return byBroker.size === 0 ? null : byBroker
}

/** Whether a list of throttled replicas includes the replica of `partition` on `broker`. */
export function isThrottled(
  replicas: ThrottledReplicas | null,
  partition: number,
  broker: number,
): boolean {
  if (replicas === null) return false
  return replicas === 'all' || replicas.get(broker)?.has(partition) === true
}
