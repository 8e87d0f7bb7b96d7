import type { ClusterModel, ModelBroker, ModelPartition } from '../../src/index.ts'

export function broker(id: number, fields: Partial<ModelBroker> = {}): ModelBroker {
  const capacities = {
    cpuCores: Infinity,
    bytesInPerSecondMax: Infinity,
    bytesOutPerSecondMax: Infinity,
  }
  return {
    id,
    host: `broker-${id}`,
    rack: undefined,
    isOnline: true,
    directories: [],
    ...capacities,
    ...fields,
  }
}

/** One broker for each letter, which is its rack. IDs start at 1. */
export function brokersIn(racks: string): ModelBroker[] {
  return racks.split('').map((rack, index) => broker(index + 1, { rack }))
}

export function brokers(count: number): ModelBroker[] {
  return Array.from({ length: count }, (_, index) => broker(index + 1))
}

export function disks(...capacities: number[]): Pick<ModelBroker, 'directories'> {
  const directories = capacities.map((capacityBytes, index) => ({
    path: `/d${index}`,
    capacityBytes,
    isOnline: true,
    isCordoned: false,
  }))
  return { directories }
}

export function topic(
  name: string,
  assignment: readonly (readonly number[])[],
  fields: (partition: number) => Partial<ModelPartition> = () => ({}),
): ModelPartition[] {
  return assignment.map((replicas, partition) => ({
    topic: name,
    partition,
    replicas,
    directories: replicas.map(() => '/d0'),
    leader: replicas[0]!,
    isr: replicas,
    offlineReplicas: [],
    minIsr: 1,
    sizeBytes: 0,
    recordsInPerSecond: 0,
    bytesInPerSecond: 0,
    bytesOutPerSecond: 0,
    leaderCpu: 0,
    followerCpu: 0,
    ...fields(partition),
  }))
}

/** Kafka's assignment without racks: round robin over the brokers 1 to `brokerCount`. */
export function roundRobin(partitions: number, factor: number, brokerCount: number): number[][] {
  return Array.from({ length: partitions }, (_, partition) =>
    Array.from({ length: factor }, (_, replica) => ((partition + replica) % brokerCount) + 1),
  )
}

export function countRacks(model: ClusterModel, { replicas }: ModelPartition): number {
  return new Set(replicas.map((id) => model.brokers.find((one) => one.id === id)!.rack)).size
}
