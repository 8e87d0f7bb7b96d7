import type { ClusterModel, ModelBroker, ModelPartition } from '@samsa/reassignment'
import type { TopicFilter } from '../pattern.ts'
import { spreadOf, sumOf } from './spread.ts'
import { tableText, type View } from './text.ts'

export interface ClusterViewOptions {
  readonly controllerId: number
  /** Selects the topics whose partitions are listed. The counts per broker always include all topics. */
  readonly isListed: TopicFilter
  /** Whether `kafka_cluster_state` lists healthy partitions too, and not only those with a problem. */
  readonly isVerbose: boolean
}

const outOfSync = ({ replicas, isr }: ModelPartition): readonly number[] =>
  replicas.filter((id) => !isr.includes(id))

const problems: Readonly<Record<string, (partition: ModelPartition) => boolean>> = {
  offline: (it) => it.leader < 0,
  'with-offline-replicas': (it) => it.offlineReplicas.length > 0,
  urp: (it) => it.isr.length < it.replicas.length,
  'under-min-isr': (it) => it.isr.length < it.minIsr,
}

function brokerStateOf({ brokers, partitions }: ClusterModel, controllerId: number) {
  const byBroker = <Value>(valueOf: (broker: ModelBroker) => Value): Record<number, Value> =>
    Object.fromEntries(brokers.map((broker) => [broker.id, valueOf(broker)]))
  const count = (
    idsOf: (partition: ModelPartition) => readonly number[],
  ): Record<number, number> => {
    const counts = byBroker(() => 0)
    for (const id of partitions.flatMap(idsOf)) if (id in counts) counts[id]!++
    return counts
  }
  const directories = (isOnline: boolean) =>
    byBroker((broker) =>
      broker.directories.filter((it) => it.isOnline === isOnline).map((it) => it.path),
    )
  const [leaders, replicas] = [count((it) => [it.leader]), count((it) => it.replicas)]
  const [leaderSpread, replicaSpread] = [
    spreadOf(Object.values(leaders)),
    spreadOf(Object.values(replicas)),
  ]
  const replicaCount = sumOf(partitions, (it) => it.replicas.length)
  return {
    LeaderCountByBrokerId: leaders,
    ReplicaCountByBrokerId: replicas,
    OutOfSyncCountByBrokerId: count(outOfSync),
    OfflineReplicaCountByBrokerId: count((it) => it.offlineReplicas),
    IsController: byBroker(({ id }) => id === controllerId),
    OnlineLogDirsByBrokerId: directories(true),
    OfflineLogDirsByBrokerId: directories(false),
    BrokerSetByBrokerId: {},
    Summary: {
      Brokers: brokers.length,
      Topics: new Set(partitions.map(({ topic }) => topic)).size,
      Replicas: replicaCount,
      Leaders: partitions.filter(({ leader }) => leader >= 0).length,
      AvgReplicationFactor: replicaCount / (partitions.length || 1),
      AvgReplicasPerBroker: replicaSpread.AVG,
      AvgLeadersPerBroker: leaderSpread.AVG,
      MaxReplicasPerBroker: replicaSpread.MAX,
      MaxLeadersPerBroker: leaderSpread.MAX,
      StdReplicasPerBroker: Math.round(replicaSpread.STD),
      StdLeadersPerBroker: Math.round(leaderSpread.STD),
    },
  }
}

/** Builds the `kafka_cluster_state` response: replica and leader counts per broker, and unhealthy partitions. */
export function clusterView(
  model: ClusterModel,
  { controllerId, isListed, isVerbose }: ClusterViewOptions,
): View {
  const state = brokerStateOf(model, controllerId)
  const partitions = model.partitions.filter(({ topic }) => isListed(topic))
  const isHealthy = (partition: ModelPartition): boolean =>
    !Object.values(problems).some((has) => has(partition))
  const groups = Object.entries({ ...problems, ...(isVerbose && { other: isHealthy }) }).map(
    ([name, has]) => [name, partitions.filter(has)] as const,
  )
  const recordOf = (it: ModelPartition) => ({
    topic: it.topic,
    partition: it.partition,
    leader: it.leader,
    replicas: it.replicas,
    'in-sync': it.isr,
    'out-of-sync': outOfSync(it),
    offline: it.offlineReplicas,
    'min-isr': it.minIsr,
  })
  return {
    json: () => ({
      version: 1,
      KafkaBrokerState: state,
      KafkaPartitionState: Object.fromEntries(
        groups.map(([name, group]) => [name, group.map(recordOf)]),
      ),
    }),
    text() {
      const brokers = model.brokers.map(({ id }) => [
        id,
        state.LeaderCountByBrokerId[id]!,
        state.ReplicaCountByBrokerId[id]!,
        state.OutOfSyncCountByBrokerId[id]!,
        state.OfflineReplicaCountByBrokerId[id]!,
        state.OfflineLogDirsByBrokerId[id]!.join(','),
      ])
      const rows = groups.flatMap(([name, group]) =>
        group.map((it) => [
          name,
          `${it.topic}-${it.partition}`,
          it.leader,
          it.replicas.join(','),
          it.isr.join(','),
          it.minIsr,
        ]),
      )
      return [
        tableText([
          ['BROKER', 'LEADERS', 'REPLICAS', 'OUT_OF_SYNC', 'OFFLINE', 'FAILED_LOGDIRS'],
          ...brokers,
        ]),
        rows.length === 0
          ? 'No partition has a problem.\n'
          : tableText([['STATE', 'PARTITION', 'LEADER', 'REPLICAS', 'ISR', 'MIN_ISR'], ...rows], 2),
      ].join('\n')
    },
  }
}
