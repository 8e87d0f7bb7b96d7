import { type LocalPartition, minInSyncOf } from '@samsa/replica'
import { type MetricFamily, section, type MetricsSection } from '../section.ts'

function gauge(
  name: string,
  help: string,
  read: (partition: LocalPartition) => number | boolean,
): MetricFamily<LocalPartition> {
  return {
    name: `kafka_cluster_partition_${name}`,
    type: 'gauge',
    help,
    read: (partition) => Number(read(partition)),
  }
}

/** Whether this broker leads the partition and its ISR is smaller than the replication factor. */
export function isUnderReplicated({ role }: LocalPartition): boolean {
  return role.name === 'leading' && role.inSync.length < role.replicationFactor
}

/** Whether this broker leads the partition and its ISR size equals the minimum. */
export function isAtMinInSync({ hosted, role }: LocalPartition): boolean {
  if (role.name !== 'leading') return false
  return role.inSync.length === minInSyncOf(role, hosted.config.minInsyncReplicas)
}

/** Whether this broker leads the partition and it is being reassigned. */
export function isReassigning({ role }: LocalPartition): boolean {
  return role.name === 'leading' && role.isReassigning
}

/** Per-partition replica metrics. Followers report 0 for the replica and ISR counts. */
export const partitionsSection: MetricsSection = section<LocalPartition>({
  labels: ['topic', 'partition'],
  labelsOf: ({ partition, topic }) => [topic, String(partition)],
  rows: ({ node }) => node.serving?.replicas.all() ?? [],
  families: [
    gauge(
      'replicascount',
      'Number of replicas of the partition; 0 if this broker is a follower.',
      ({ role }) => (role.name === 'leading' ? role.replicationFactor : 0),
    ),
    gauge(
      'insyncreplicascount',
      "Size of the partition's ISR; 0 if this broker is a follower.",
      ({ role }) => (role.name === 'leading' ? role.inSync.length : 0),
    ),
    gauge('underreplicated', '1 if the partition is under-replicated.', isUnderReplicated),
    gauge(
      'underminisr',
      "1 if the partition's ISR is smaller than min.insync.replicas.",
      ({ isUnderMinInSync }) => isUnderMinInSync,
    ),
    gauge('atminisr', "1 if the partition's ISR size equals min.insync.replicas.", isAtMinInSync),
    gauge(
      'laststableoffsetlag',
      'Records between the last stable offset and the high watermark. Above 0 while a transaction is open.',
      ({ highWatermark, lastStableOffset }) => highWatermark - lastStableOffset,
    ),
  ],
})
