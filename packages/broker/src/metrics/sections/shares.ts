import type { StatePartitionStatus } from '@samsa/coordinator'
import { SHARE_GROUP_STATE } from '@samsa/protocol'
import type { SharePartitionStatus } from '@samsa/replica'
import type { DeadLetterCounts } from '../../share/dead-letter-queues.ts'
import type { UnfinishedTotal } from '../../share/unfinished-reports.ts'
import { type MetricsSection, section, unlabeledSection } from '../section.ts'

const COORDINATOR = 'kafka_server_share_coordinator_metrics'
const GROUPS = 'kafka_server_sharegroupmetrics'
const SESSIONS = 'kafka_server_sharesessioncache'

const leaderSection: MetricsSection = unlabeledSection(
  ({ node }) => node.serving?.share.partitions,
  [
    {
      name: `${SESSIONS}_sharesessionscount`,
      type: 'gauge',
      help: 'Share sessions on this broker.',
      read: ({ sessionCount }) => sessionCount,
    },
    {
      name: `${SESSIONS}_sharepartitionscount`,
      type: 'gauge',
      help: 'Partitions in the share sessions on this broker.',
      read: ({ sessionPartitionCount }) => sessionPartitionCount,
    },
    {
      name: `${SESSIONS}_sharesessionevictions_total`,
      type: 'counter',
      help: 'Share sessions that ended because their connection closed.',
      read: ({ metrics }) => metrics.sessionEvictions,
    },
    {
      name: 'kafka_server_sharepartitionmetrics_acquisitionlocktimeout_total',
      type: 'counter',
      help: 'Records whose lock expired before a member acknowledged them.',
      read: ({ metrics }) => metrics.lockTimeouts,
    },
    {
      name: `${GROUPS}_partitionloadtimems_count`,
      type: 'counter',
      help: 'Share partitions whose state this broker has loaded as their leader.',
      read: ({ metrics }) => metrics.loads,
    },
    {
      name: `${GROUPS}_partitionloadtimems_sum`,
      type: 'counter',
      help: 'Total time spent loading the state of share partitions, in milliseconds.',
      read: ({ metrics }) => Math.round(metrics.loadMs),
    },
  ],
)

const acknowledgementsSection: MetricsSection = section<[type: string, count: number]>({
  labels: ['ackType'],
  labelsOf: ([type]) => [type[0]!.toUpperCase() + type.slice(1)],
  rows: ({ node }) => Object.entries(node.serving?.share.partitions.metrics.acknowledged ?? {}),
  families: [
    {
      name: `${GROUPS}_recordacknowledgements_total`,
      type: 'counter',
      help: 'Acknowledged records, by type: Accept, Release, Reject or Renew.',
      read: ([, count]) => count,
    },
  ],
})

const partitionsSection: MetricsSection = section<SharePartitionStatus>({
  labels: ['group', 'topic', 'partition'],
  labelsOf: ({ groupId, topic, partition }) => [groupId, topic, String(partition)],
  rows: ({ node }) => node.serving?.share.partitions.describe() ?? [],
  families: [
    {
      name: 'samsa_share_partition_acquired_records',
      type: 'gauge',
      help: 'Records that members of the share group have acquired and not yet acknowledged.',
      read: ({ acquiredRecords }) => acquiredRecords,
    },
  ],
})

const unfinishedSection: MetricsSection = section<UnfinishedTotal>({
  labels: ['group', 'topic', 'reason'],
  labelsOf: ({ group, topic, reason }) => [group, topic, reason],
  rows: ({ node }) => node.serving?.share.unfinished.totals ?? [],
  families: [
    {
      name: 'samsa_share_unfinished_records_total',
      type: 'counter',
      help: 'Records that left the share group unfinished since the broker started.',
      read: ({ count }) => count,
    },
  ],
})

const deadLettersSection: MetricsSection = section<[groupId: string, DeadLetterCounts]>({
  labels: ['group'],
  labelsOf: ([groupId]) => [groupId],
  rows: ({ node }) => node.serving?.share.deadLetters.counts ?? [],
  families: [
    {
      name: `${GROUPS}_deadletterqueuerecordcount_total`,
      type: 'counter',
      help: "Records written to the share group's dead-letter topic.",
      read: ([, { records }]) => records,
    },
    {
      name: `${GROUPS}_deadletterqueuetotalproducerequests_total`,
      type: 'counter',
      help: "Produce requests to the share group's dead-letter topic.",
      read: ([, { requests }]) => requests,
    },
    {
      name: `${GROUPS}_deadletterqueuefailedproducerequests_total`,
      type: 'counter',
      help: "Failed Produce requests to the share group's dead-letter topic.",
      read: ([, { failedRequests }]) => failedRequests,
    },
  ],
})

const coordinatorSection: MetricsSection = unlabeledSection(
  ({ node }) => node.serving?.share.coordinator,
  [
    {
      name: `${COORDINATOR}_write_total`,
      type: 'counter',
      help: 'Writes of share partition state that this share coordinator has committed.',
      read: ({ writes }) => writes.count,
    },
    {
      name: `${COORDINATOR}_write_latency_avg`,
      type: 'gauge',
      help: 'Average time to commit a write since the broker started, in milliseconds.',
      read: ({ writes }) => writes.totalMs / Math.max(writes.count, 1),
    },
    {
      name: `${COORDINATOR}_write_latency_max`,
      type: 'gauge',
      help: 'Longest time to commit a write since the broker started, in milliseconds.',
      read: ({ writes }) => writes.longestMs,
    },
    {
      name: `${COORDINATOR}_partition_load_time_max`,
      type: 'gauge',
      help: 'Longest load time of a __share_group_state partition since the broker started, in milliseconds.',
      read: ({ loadTimes }) => loadTimes.longestMs,
    },
    {
      name: `${COORDINATOR}_partition_load_time_avg`,
      type: 'gauge',
      help: 'Average load time of a __share_group_state partition since the broker started, in milliseconds.',
      read: ({ loadTimes }) => loadTimes.totalMs / Math.max(loadTimes.count, 1),
    },
  ],
)

const statePartitionsSection: MetricsSection = section<StatePartitionStatus>({
  labels: ['topic', 'partition'],
  labelsOf: ({ partition }) => [SHARE_GROUP_STATE, String(partition)],
  rows: ({ node }) => node.serving?.share.coordinator.describe() ?? [],
  families: [
    {
      name: `${COORDINATOR}_last_pruned_offset`,
      type: 'gauge',
      help: 'Offset up to which this share coordinator has pruned the partition; -1 until it first does.',
      read: ({ prunedOffset }) => prunedOffset,
    },
    {
      name: 'samsa_share_coordinator_share_partitions',
      type: 'gauge',
      help: 'Share partitions whose state is stored in the partition.',
      read: ({ sharePartitions }) => sharePartitions,
    },
  ],
})

/** Metrics of share partitions, share sessions, dead-letter queues and the share coordinator. */
export const shareSections: readonly MetricsSection[] = [
  leaderSection,
  acknowledgementsSection,
  partitionsSection,
  unfinishedSection,
  deadLettersSection,
  coordinatorSection,
  statePartitionsSection,
]
