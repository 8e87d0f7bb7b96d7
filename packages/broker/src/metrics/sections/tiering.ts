import type { ReadCounters, TierCounters, TieredPartitionStatus } from '@samsa/remote'
import type { Tiering } from '../../node/tiering.ts'
import type { Scrape } from '../scrape.ts'
import { type MetricFamily, type MetricsSection, section, unlabeledSection } from '../section.ts'

type Status = ReturnType<Tiering['status']>

const statusOf = ({ node }: Scrape): Status | undefined => node.serving?.tiering?.status()

interface TopicRow {
  /** Topic name, or '' for the total of all topics. */
  readonly topic: string
  readonly counters: Partial<TierCounters & ReadCounters>
  /** The partitions that this broker leads. */
  readonly partitions: readonly TieredPartitionStatus[]
}

function* topicRows(scrape: Scrape): Generator<TopicRow> {
  const status = statusOf(scrape)
  if (status === undefined) return
  const { counters, partitions, readCounters } = status
  const byTopic = Map.groupBy(partitions, ({ topic }) => topic).set('', [...partitions])
  for (const topic of new Set([
    '',
    ...byTopic.keys(),
    ...counters.keys(),
    ...readCounters.keys(),
  ])) {
    const both = { ...counters.get(topic), ...readCounters.get(topic) }
    yield { topic, counters: both, partitions: byTopic.get(topic) ?? [] }
  }
}

function counter(
  name: string,
  key: keyof TopicRow['counters'],
  help: string,
): MetricFamily<TopicRow> {
  const read = ({ counters }: TopicRow): number => counters[key] ?? 0
  return { name: `kafka_server_brokertopicmetrics_${name}_total`, type: 'counter', help, read }
}

type Amount = Exclude<keyof TieredPartitionStatus, 'partition' | 'topic' | 'topicId'>

function sum(name: string, key: Amount, help: string): MetricFamily<TopicRow> {
  const read = ({ partitions }: TopicRow): number =>
    partitions.reduce((total, one) => total + (one[key] ?? 0), 0)
  return { name: `kafka_server_brokertopicmetrics_${name}`, type: 'gauge', help, read }
}

const topicsSection = section<TopicRow>({
  labels: ['topic'],
  labelsOf: ({ topic }) => [topic],
  rows: topicRows,
  families: [
    counter('remotecopybytes', 'copyBytes', 'Bytes copied to remote storage.'),
    counter('remotecopyrequests', 'copyRequests', 'Attempts to copy a segment.'),
    counter('remotecopyerrors', 'copyErrors', 'Failed attempts to copy a segment.'),
    counter('remotedeleterequests', 'deleteRequests', 'Attempts to delete a remote segment.'),
    counter('remotedeleteerrors', 'deleteErrors', 'Failed attempts to delete a remote segment.'),
    counter('remotefetchbytes', 'fetchBytes', 'Bytes served from remote storage.'),
    counter('remotefetchrequests', 'fetchRequests', 'Reads of remote records.'),
    counter('remotefetcherrors', 'fetchErrors', 'Failed reads of remote records.'),
    counter(
      'buildremotelogauxstaterequests',
      'startRequests',
      'Attempts to start a replica after a remote segment.',
    ),
    counter(
      'buildremotelogauxstateerrors',
      'startErrors',
      'Failed downloads of the state after a remote segment.',
    ),
    sum(
      'remotecopylagbytes',
      'copyLagBytes',
      'Size of the closed segments that are not copied yet.',
    ),
    sum('remotecopylagsegments', 'copyLagSegments', 'Closed segments that are not copied yet.'),
    sum(
      'remotedeletelagbytes',
      'deleteLagBytes',
      'Size of the remote segments that are due for deletion.',
    ),
    sum(
      'remotedeletelagsegments',
      'deleteLagSegments',
      'Remote segments that are due for deletion.',
    ),
    sum('remotelogsizebytes', 'remoteBytes', 'Size of the remote segments.'),
    sum('remotelogmetadatacount', 'remoteSegments', 'Number of remote segments.'),
    sum(
      'remotelogsizecomputationtime',
      'sizeComputationMs',
      'Milliseconds that the last computation of the remote size took.',
    ),
  ],
})

function gauge<Row>(name: string, help: string, read: (row: Row) => number): MetricFamily<Row> {
  return { name, type: 'gauge', help, read }
}

const partitionsSection = section<TieredPartitionStatus>({
  labels: ['topic', 'partition'],
  labelsOf: ({ partition, topic }) => [topic, String(partition)],
  rows: (scrape) => statusOf(scrape)?.partitions ?? [],
  families: [
    gauge(
      'kafka_log_remote_remotelogmanager_retentionsizeinpercent',
      "The partition's size as a percentage of `retention.bytes`.",
      (it) => it.retentionPercent,
    ),
    gauge(
      'kafka_log_remote_remotelogmanager_localretentionsizeinpercent',
      "The partition's local size as a percentage of `local.retention.bytes`.",
      (it) => it.localRetentionPercent,
    ),
  ],
})

const nodeSection = unlabeledSection<Status>(statusOf, [
  gauge(
    'kafka_log_remote_remotelogmanager_remotelogmanagertasksavgidlepercent',
    'Fraction of the slots for copies that is free.',
    (it) => it.idleFraction,
  ),
  gauge(
    'samsa_remote_problems',
    'Problems of tiered storage, which `samsa status` describes.',
    (it) => it.problems.length,
  ),
  gauge(
    'samsa_remote_cache_bytes',
    'Memory that holds downloaded chunks and indexes.',
    (it) => it.cacheBytes,
  ),
  gauge(
    'samsa_remote_buffer_bytes',
    'Memory that holds remote records until they are sent.',
    (it) => it.bufferBytes,
  ),
  gauge(
    'samsa_remote_downloads_queued',
    'Downloads that wait for memory or a free slot.',
    (it) => it.queuedDownloads,
  ),
  gauge(
    'samsa_remote_downloads_idle_ratio',
    'Fraction of the slots for downloads that is free.',
    (it) => it.idleDownloadFraction,
  ),
  gauge(
    'samsa_remote_fetch_throttle_seconds',
    'Time until the fetch quota allows the next remote read.',
    (it) => it.throttleMs / 1000,
  ),
  {
    name: 'samsa_remote_downloaded_bytes_total',
    type: 'counter',
    help: 'Bytes downloaded into the cache, including those read ahead.',
    read: (it) => it.downloadedBytes,
  },
])

export const tieringSections: readonly MetricsSection[] = [
  topicsSection,
  partitionsSection,
  nodeSection,
]
