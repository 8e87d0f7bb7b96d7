/** Warnings about partitions without a leader. They never block reconciliation. */
import { partitionNameOf, type TopicPartition } from '@samsa/base'
import type { TopicDescription } from '@samsa/client'
import { LOST_LOG_DIRS } from '../model/node-config.ts'
import type { ClusterPlan } from '../model/plan.ts'
import { annotation } from '../resources/labels.ts'
import type { Warning } from '../runtime/conditions.ts'
import { type QueryCluster, type BrokerPod, brokersOf, readyNodesOf } from './query-cluster.ts'
import type { ClusterPass } from './cluster-pass.ts'
import { boundedList } from '../runtime/bounded-list.ts'
import { warnWithEvent } from './events.ts'

const OFFLINE = 'OfflinePartitions'
const LOST_VOLUME = 'LostVolume'
/**
 * Rate limit for listing partitions, since reconciliations can be less than a second apart. For example, a cluster
 * with 100,000 partitions is listed at most every 20 seconds.
 */
export const PARTITIONS_PER_SECOND = 5000

interface OfflinePartition extends TopicPartition {
  readonly isReplicated: boolean
  /** IDs of the brokers whose replicas of the partition are offline. */
  readonly awaited: readonly number[]
}

/**
 * Checks for offline partitions. Runs after the reconciliation's other requests and is skipped if no broker
 * responded to them, to avoid another timeout.
 */
export async function warnOfOfflinePartitions(
  pass: ClusterPass,
  plan: ClusterPlan,
  queryCluster: QueryCluster,
): Promise<void> {
  const { context, findings, kafka, schedule } = pass
  const nowMs = context.clock.monotonicMs()
  if (findings.hasResponse === true && nowMs >= schedule.partitionCheckMs) {
    const listed = await queryCluster(readyNodesOf(pass, 'brokerRole'), async (admin) => ({
      live: new Set((await admin.describeCluster()).brokers.map(({ nodeId }) => nodeId)),
      topics: await admin.listTopics(),
    }))
    if (listed.ok) {
      const { live, topics } = listed.value
      const count = topics.reduce((sum, { partitions }) => sum + partitions.length, 0)
      schedule.partitionCheckMs = nowMs + Math.floor(count / PARTITIONS_PER_SECOND) * 1000
      for (const warning of offlineWarningsOf(topics, live, brokersOf(plan))) {
        await warnWithEvent(pass, warning)
        findings.isHeldBack = true
      }
      return
    }
  }
  // This reconciliation did not check for offline partitions, so keep the previous warnings and reconcile again
  // soon.
  findings.isHeldBack = true
  for (const { reason, message = '' } of kafka.status?.conditions ?? []) {
    if (reason === OFFLINE || reason === LOST_VOLUME) findings.warnings.push({ reason, message })
  }
}

/** Builds the warnings about offline partitions, given the IDs of the unfenced brokers. */
export function offlineWarningsOf(
  topics: readonly TopicDescription[],
  live: ReadonlySet<number>,
  brokers: readonly BrokerPod[],
): Warning[] {
  const offline = topics.flatMap(({ name: topic, partitions }) =>
    partitions
      .filter(({ leaderId }) => leaderId < 0)
      .map(({ partition, replicas, offlineReplicas }): OfflinePartition => ({
        topic,
        partition,
        isReplicated: replicas.length > 1,
        awaited: replicas.filter((id) => offlineReplicas.includes(id) || !live.has(id)),
      })),
  )
  if (offline.length === 0) return []
  const awaited = [...new Set(offline.flatMap((one) => one.awaited))].sort(
    (one, other) => one - other,
  )
  const listOf = (ids: readonly number[]): string =>
    boundedList(ids, (id) => {
      const pod = brokers.find((broker) => broker.id === id)?.podName
      return `broker ${id} (${pod === undefined ? 'in no pool' : `pod ${pod}`})`
    })
  const sentences = [
    `Offline partitions (${offline.length}): ${boundedList(offline, partitionNameOf)}.`,
    awaited.length === 0
      ? 'All their replicas are online.'
      : `They are waiting for ${listOf(awaited)}.`,
    offline.some(({ isReplicated }) => isReplicated)
      ? 'The controller elects the replica with the most complete log once all replicas are back, or after ' +
        'samsa.unclean.recovery.timeout.ms if enough of them are. To skip the wait, run "samsa partition ' +
        'elect TOPIC --partition N --unclean", which may lose acknowledged records. Add --dry-run to see ' +
        "each replica's log end offset."
      : 'They have no other replica.',
  ]
  const warnings = [{ reason: OFFLINE, message: sentences.join(' ') }]
  // On a running broker, a replica is offline only if its log directory is offline.
  const damaged = awaited.filter((id) => live.has(id))
  if (damaged.length === 0) return warnings
  const message =
    `Offline partitions have replicas on a lost or failed volume: ${listOf(damaged)}. If the volume can be ` +
    'restored, restore it and restart the pod. If it is permanently lost, annotate the pod with ' +
    `${annotation.giveUpLostVolumes}=true: it restarts once with ${LOST_LOG_DIRS}, and partitions without ` +
    `another replica start empty. Unlike ${annotation.deletePodAndClaims}, this keeps the pod's current ` +
    'volumes.'
  return [...warnings, { reason: LOST_VOLUME, message }]
}
