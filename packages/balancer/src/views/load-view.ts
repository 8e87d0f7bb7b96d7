import type {
  BrokerLoad,
  ClusterModel,
  ModelBroker,
  ModelPartition,
  Operation,
} from '@samsa/reassignment'
import type { BrokerStats, ClusterLoad, DiskStats, HostStats } from '../api/index.ts'
import { KIB, MIB } from '../units.ts'
import { sumOf } from './spread.ts'
import { tableText, type View } from './text.ts'

interface LoadedBroker {
  readonly broker: ModelBroker
  readonly load: BrokerLoad
}

export interface LoadViewOptions {
  readonly showsDisks: boolean
  readonly operation?: Operation
}

/** Adds up the load of a host's brokers. If the CPU capacity is unknown, CPU use is a percentage of one core. */
function statsOf(brokers: readonly LoadedBroker[]): HostStats {
  const used = (valueOf: (load: BrokerLoad) => number): number =>
    sumOf(brokers, ({ load }) => valueOf(load))
  const capacity = (valueOf: (broker: ModelBroker) => number, unit: number): number => {
    const total = sumOf(brokers, ({ broker }) => valueOf(broker)) / unit
    return total > 0 && total < Infinity ? total : -1
  }
  const { host, rack } = brokers[0]!.broker
  const diskMb = used((load) => load.diskBytes) / MIB
  const diskCapacityMb = capacity(
    ({ directories }) => sumOf(directories, (it) => it.capacityBytes),
    MIB,
  )
  const cores = capacity((broker) => broker.cpuCores, 1)
  return {
    Host: host,
    Rack: rack ?? host,
    DiskMB: diskMb,
    DiskPct: diskCapacityMb < 0 ? 0 : (100 * diskMb) / diskCapacityMb,
    CpuPct: (100 * used((load) => load.cpuCores)) / (cores < 0 ? 1 : cores),
    LeaderNwInRate: used((load) => load.leaderBytesInPerSecond) / KIB,
    FollowerNwInRate: used((load) => load.followerBytesInPerSecond) / KIB,
    NwOutRate: used((load) => load.bytesOutPerSecond) / KIB,
    PnwOutRate: used((load) => load.potentialBytesOutPerSecond) / KIB,
    Replicas: used((load) => load.replicas),
    Leaders: used((load) => load.leaders),
    DiskCapacityMB: diskCapacityMb,
    NetworkInCapacity: capacity((broker) => broker.bytesInPerSecondMax, KIB),
    NetworkOutCapacity: capacity((broker) => broker.bytesOutPerSecondMax, KIB),
    NumCore: cores,
  }
}

function brokerStateOf(
  { id, isOnline, directories }: ModelBroker,
  operation: Operation | undefined,
): BrokerStats['BrokerState'] {
  const named =
    operation !== undefined && 'brokerIds' in operation && operation.brokerIds.includes(id)
      ? operation.kind
      : undefined
  if (!isOnline || named === 'remove-brokers') return 'DEAD'
  if (named !== undefined) return named === 'add-brokers' ? 'NEW' : 'DEMOTED'
  return directories.every((it) => it.isOnline) ? 'ALIVE' : 'BAD_DISKS'
}

function disksOf({ broker, load }: LoadedBroker): Record<string, DiskStats> {
  return Object.fromEntries(
    broker.directories.map(({ path, isOnline, capacityBytes }) => {
      const {
        diskBytes = 0,
        leaders = 0,
        replicas = 0,
      } = load.directories.find((it) => it.path === path) ?? {}
      const stats: DiskStats = {
        DiskMB: isOnline ? diskBytes / MIB : 'DEAD',
        DiskPct: isOnline ? (100 * diskBytes) / (capacityBytes || Infinity) : 'DEAD',
        NumLeaderReplicas: leaders,
        NumReplicas: replicas,
      }
      return [path, stats]
    }),
  )
}

/** Builds the load report per host and broker. The loads must be in the same order as the cluster model's brokers. */
export function clusterLoadOf(
  model: ClusterModel,
  loads: readonly BrokerLoad[],
  options: LoadViewOptions,
): ClusterLoad {
  const brokers = model.brokers.map((broker, at) => ({ broker, load: loads[at]! }))
  return {
    hosts: [...Map.groupBy(brokers, ({ broker }) => broker.host).values()].map(statsOf),
    brokers: brokers.map((it) => ({
      Broker: it.broker.id,
      BrokerState: brokerStateOf(it.broker, options.operation),
      ...statsOf([it]),
      ...(options.showsDisks && { DiskState: disksOf(it) }),
    })),
  }
}

export function clusterLoadText({ brokers }: ClusterLoad): string {
  const disks = brokers.flatMap(({ Broker, DiskState = {} }) =>
    Object.entries(DiskState).map(([path, it]) => [
      Broker,
      path,
      it.DiskMB,
      it.DiskPct,
      it.NumLeaderReplicas,
      it.NumReplicas,
    ]),
  )
  const table = tableText(
    [
      [
        'BROKER',
        'HOST',
        'RACK',
        'STATE',
        'DISK(MB)',
        'DISK(%)',
        'CPU(%)',
        'LEADER_IN(KB/s)',
        'FOLLOWER_IN(KB/s)',
        'OUT(KB/s)',
        'LEADERS',
        'REPLICAS',
      ],
      ...brokers.map((it) => [
        it.Broker,
        it.Host,
        it.Rack,
        it.BrokerState,
        it.DiskMB,
        it.DiskPct,
        it.CpuPct,
        it.LeaderNwInRate,
        it.FollowerNwInRate,
        it.NwOutRate,
        it.Leaders,
        it.Replicas,
      ]),
    ],
    4,
  )
  if (disks.length === 0) return table
  return `${table}\n${tableText([['BROKER', 'LOGDIR', 'DISK(MB)', 'DISK(%)', 'LEADERS', 'REPLICAS'], ...disks], 2)}`
}

/** The sort keys of the `partition_load` endpoint, by the value of its `resource` parameter. */
export const partitionResources: Readonly<Record<string, (partition: ModelPartition) => number>> = {
  disk: (it) => it.sizeBytes,
  cpu: (it) => it.leaderCpu,
  nw_in: (it) => it.bytesInPerSecond,
  networkinbound: (it) => it.bytesInPerSecond,
  nw_out: (it) => it.bytesOutPerSecond,
  networkoutbound: (it) => it.bytesOutPerSecond,
}

/**
 * Builds the `partition_load` response. Its JSON form rounds the loads, because Cruise Control's OpenAPI specification
 * declares them as integers.
 */
export function partitionLoadView(partitions: readonly ModelPartition[]): View {
  const recordsOf = (round: (value: number) => number) =>
    partitions.map((it) => ({
      topic: it.topic,
      partition: it.partition,
      leader: it.leader,
      followers: it.replicas.filter((id) => id !== it.leader),
      cpu: round(100 * it.leaderCpu),
      disk: round(it.sizeBytes / MIB),
      networkInbound: round(it.bytesInPerSecond / KIB),
      networkOutbound: round(it.bytesOutPerSecond / KIB),
      msg_in: round(it.recordsInPerSecond),
    }))
  return {
    json: () => ({ version: 1, records: recordsOf(Math.round) }),
    text: () =>
      tableText([
        [
          'PARTITION',
          'LEADER',
          'FOLLOWERS',
          'CPU(%)',
          'DISK(MB)',
          'IN(KB/s)',
          'OUT(KB/s)',
          'MSG_IN(#/s)',
        ],
        ...recordsOf((value) => value).map((it) => [
          `${it.topic}-${it.partition}`,
          it.leader,
          it.followers.join(','),
          it.cpu,
          it.disk,
          it.networkInbound,
          it.networkOutbound,
          it.msg_in,
        ]),
      ]),
  }
}
