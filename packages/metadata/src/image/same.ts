import type {
  BrokerRegistrationImage,
  ControllerRegistrationImage,
  EndpointImage,
  PartitionImage,
} from './image.ts'

export type Same<Item> = (a: Item, b: Item) => boolean

export function sameList<Item>(a: readonly Item[], b: readonly Item[], same: Same<Item>): boolean {
  return a === b || (a.length === b.length && a.every((item, index) => same(item, b[index]!)))
}

export function sameMap<Key, Item>(
  a: ReadonlyMap<Key, Item>,
  b: ReadonlyMap<Key, Item>,
  same: Same<Item>,
): boolean {
  if (a === b) return true
  if (a.size !== b.size) return false
  for (const [key, item] of a) {
    const other = b.get(key)
    if (other === undefined || !same(item, other)) return false
  }
  return true
}

const identical: Same<unknown> = (a, b) => a === b

/** Compares keys and values, ignoring order. */
export function sameConfigs<Value>(
  a: ReadonlyMap<string, Value>,
  b: ReadonlyMap<string, Value>,
): boolean {
  return sameMap(a, b, identical)
}

export function samePartition(a: PartitionImage, b: PartitionImage): boolean {
  return (
    a === b ||
    (a.leader === b.leader &&
      a.leaderEpoch === b.leaderEpoch &&
      a.partitionEpoch === b.partitionEpoch &&
      a.leaderRecoveryState === b.leaderRecoveryState &&
      sameList(a.replicas, b.replicas, identical) &&
      sameList(a.directories, b.directories, identical) &&
      sameList(a.isr, b.isr, identical) &&
      sameList(a.removingReplicas, b.removingReplicas, identical) &&
      sameList(a.addingReplicas, b.addingReplicas, identical) &&
      sameList(a.eligibleLeaderReplicas, b.eligibleLeaderReplicas, identical) &&
      sameList(a.lastKnownLeaderReplicas, b.lastKnownLeaderReplicas, identical))
  )
}

function sameEndpoint(a: EndpointImage, b: EndpointImage): boolean {
  return (
    a.name === b.name &&
    a.host === b.host &&
    a.port === b.port &&
    a.securityProtocol === b.securityProtocol
  )
}

export function sameNode(a: ControllerRegistrationImage, b: ControllerRegistrationImage): boolean {
  return (
    a.id === b.id &&
    a.incarnationId === b.incarnationId &&
    sameList(a.endpoints, b.endpoints, sameEndpoint) &&
    sameList(
      a.features,
      b.features,
      (x, y) => x.name === y.name && x.min === y.min && x.max === y.max,
    )
  )
}

export function sameRegistration(a: BrokerRegistrationImage, b: BrokerRegistrationImage): boolean {
  return (
    a === b ||
    (sameNode(a, b) &&
      a.epoch === b.epoch &&
      a.rack === b.rack &&
      a.isFenced === b.isFenced &&
      a.inControlledShutdown === b.inControlledShutdown &&
      sameList(a.directories, b.directories, identical) &&
      sameList(a.cordonedDirectories, b.cordonedDirectories, identical))
  )
}
