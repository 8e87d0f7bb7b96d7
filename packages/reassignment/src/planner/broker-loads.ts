import type { BrokerLoad, ClusterModel, ModelPartition } from '../model/index.ts'

/** What a partition's leader sends to consumers and followers, in bytes per second. */
export function leaderBytesOut(partition: ModelPartition, replicationFactor: number): number {
  return partition.bytesOutPerSecond + partition.bytesInPerSecond * (replicationFactor - 1)
}

/** Sums each broker's load with the current partition leaders, in the order of the cluster model's brokers. */
export function brokerLoads(model: ClusterModel): BrokerLoad[] {
  const loads = model.brokers.map(({ id, directories }) => ({
    id,
    replicas: 0,
    leaders: 0,
    diskBytes: 0,
    leaderBytesInPerSecond: 0,
    followerBytesInPerSecond: 0,
    bytesOutPerSecond: 0,
    potentialBytesOutPerSecond: 0,
    cpuCores: 0,
    directories: directories.map(({ path }) => ({ path, replicas: 0, leaders: 0, diskBytes: 0 })),
  }))
  const byId = new Map(loads.map((load) => [load.id, load]))
  for (const partition of model.partitions) {
    const { replicas, sizeBytes, bytesInPerSecond } = partition
    const bytesOut = leaderBytesOut(partition, replicas.length)
    for (let index = 0; index < replicas.length; index++) {
      const load = byId.get(replicas[index]!)
      if (load === undefined) continue
      const isLeader = load.id === partition.leader
      load.replicas++
      load.diskBytes += sizeBytes
      load.potentialBytesOutPerSecond += bytesOut
      load.cpuCores += isLeader ? partition.leaderCpu : partition.followerCpu
      if (isLeader) {
        load.leaders++
        load.leaderBytesInPerSecond += bytesInPerSecond
        load.bytesOutPerSecond += bytesOut
      } else load.followerBytesInPerSecond += bytesInPerSecond
      const directory = load.directories.find(({ path }) => path === partition.directories[index])
      if (directory === undefined) continue
      directory.replicas++
      directory.diskBytes += sizeBytes
      if (isLeader) directory.leaders++
    }
  }
  return loads
}
