import { ErrorCode } from '@samsa/protocol'
import type { LocalReplicaManager } from '@samsa/replica'
import { type MetricFamily, type MetricsSection, unlabeledSection } from '../section.ts'
import { isAtMinInSync, isReassigning, isUnderReplicated } from './partitions.ts'

/** Counts of this broker's replicas by state. */
interface ReplicaCounts {
  readonly manager: LocalReplicaManager
  partitions: number
  led: number
  offline: number
  underReplicated: number
  underMinInSync: number
  atMinInSync: number
  reassigning: number
}

function countReplicas(manager: LocalReplicaManager): ReplicaCounts {
  const counts = {
    manager,
    partitions: 0,
    led: 0,
    offline: 0,
    underReplicated: 0,
    underMinInSync: 0,
    atMinInSync: 0,
    reassigning: 0,
  }
  for (const partition of manager.all()) {
    counts.partitions++
    if (partition.errorCode === ErrorCode.KAFKA_STORAGE_ERROR) counts.offline++
    if (!partition.isLeader) continue
    counts.led++
    if (isUnderReplicated(partition)) counts.underReplicated++
    if (partition.isUnderMinInSync) counts.underMinInSync++
    if (isAtMinInSync(partition)) counts.atMinInSync++
    if (isReassigning(partition)) counts.reassigning++
  }
  return counts
}

function family(
  name: string,
  help: string,
  read: (counts: ReplicaCounts) => number,
): MetricFamily<ReplicaCounts> {
  const type = name.endsWith('_total') ? 'counter' : 'gauge'
  return { name: `kafka_server_replicamanager_${name}`, type, help, read }
}

export const replicasSection: MetricsSection = unlabeledSection(
  ({ node }) => node.serving && countReplicas(node.serving.replicas),
  [
    family(
      'partitioncount',
      'Partitions with a replica on this broker.',
      ({ partitions }) => partitions,
    ),
    family('leadercount', 'Partitions led by this broker.', ({ led }) => led),
    family('offlinereplicacount', 'Offline replicas on this broker.', ({ offline }) => offline),
    family(
      'underreplicatedpartitions',
      'Under-replicated partitions led by this broker.',
      ({ underReplicated }) => underReplicated,
    ),
    family(
      'underminisrpartitioncount',
      'Partitions led by this broker whose ISR is smaller than min.insync.replicas.',
      ({ underMinInSync }) => underMinInSync,
    ),
    family(
      'atminisrpartitioncount',
      'Partitions led by this broker whose ISR size equals min.insync.replicas.',
      ({ atMinInSync }) => atMinInSync,
    ),
    family(
      'reassigningpartitions',
      'Partitions led by this broker that are being reassigned.',
      ({ reassigning }) => reassigning,
    ),
    family(
      'isrshrinks_total',
      'ISR shrinks of partitions led by this broker.',
      ({ manager }) => manager.inSyncCounts.shrinks,
    ),
    family(
      'isrexpands_total',
      'ISR expansions of partitions led by this broker.',
      ({ manager }) => manager.inSyncCounts.expands,
    ),
    family(
      'failedisrupdates_total',
      'Failed ISR change requests from this broker.',
      ({ manager }) => manager.inSyncCounts.failures,
    ),
    {
      name: 'kafka_server_brokertopicmetrics_replicationbytesout_total',
      type: 'counter',
      help: 'Bytes sent to followers on other brokers.',
      read: ({ manager }) => manager.totalTraffic().replicationBytesOut,
    },
  ],
)
