import { type MetricFamily, type MetricsSection, section, unlabeledSection } from '@samsa/monitor'
import type { HttpServer } from '@samsa/service/http'
import type { ClientStats, TopicTotals } from './client-stats.ts'
import type { HttpStats, RequestSeries } from './http-stats.ts'

/** The value of `bridge.metrics`. Each of Strimzi's two exporters has its own names for the Kafka clients' metrics. */
export type MetricsStyle = 'jmxPrometheusExporter' | 'strimziMetricsReporter'

export interface BridgeScrape {
  readonly server: HttpServer
  readonly http: HttpStats
  readonly streamsCount: number
  readonly producer: readonly ClientStats[]
  readonly consumer: readonly ClientStats[]
}

type Sections = readonly MetricsSection<BridgeScrape>[]
/** A metric's name, help text and reader. A name that ends in `_total` is a counter, and any other a gauge. */
type Metric<Row> = readonly [name: string, help: string, read: (row: Row) => number | undefined]

interface MetricGroup {
  readonly client: 'producer' | 'consumer'
  /** The name of Kafka's metric group. */
  readonly type: string
  readonly byClient?: readonly Metric<ClientStats>[]
  readonly byTopic?: readonly Metric<TopicTotals>[]
}

const connections: Metric<ClientStats> = [
  'connection_count',
  'Open connections to brokers.',
  (stats) => stats.connections,
]

const groups: readonly MetricGroup[] = [
  {
    client: 'producer',
    type: 'kafka-metrics-count',
    byClient: [['count', 'One sample for each producer.', () => 1]],
  },
  {
    client: 'producer',
    type: 'producer-metrics',
    byClient: [
      connections,
      ['request_latency_avg', 'Produce latency in ms.', (stats) => stats.transfers.average],
      ['record_error_total', 'Records that were not written.', (stats) => stats.failedRecords],
    ],
  },
  {
    client: 'producer',
    type: 'producer-topic-metrics',
    byTopic: [
      ['record_send_total', 'Records written.', (totals) => totals.records],
      ['byte_total', 'Size of the keys and values written.', (totals) => totals.bytes],
    ],
  },
  {
    client: 'consumer',
    type: 'consumer-metrics',
    byClient: [
      connections,
      [
        'poll_idle_ratio_avg',
        'Share of the time spent in polls.',
        (stats) => stats.polls.timeShare,
      ],
    ],
  },
  {
    client: 'consumer',
    type: 'consumer-coordinator-metrics',
    byClient: [
      ['assigned_partitions', 'Assigned partitions.', (stats) => stats.assignedPartitions],
      ['commit_total', 'Offset commits.', (stats) => stats.commits.total],
      ['commit_latency_avg', 'Offset commit latency in ms.', (stats) => stats.commits.average],
      [
        'last_heartbeat_seconds_ago',
        'Seconds since the last heartbeat, or -1.',
        (stats) => stats.heartbeatSecondsAgo,
      ],
    ],
  },
  {
    client: 'consumer',
    type: 'consumer-fetch-manager-metrics',
    byClient: [
      ['fetch_rate', 'Fetch requests per second.', (stats) => stats.transfers.perSecond],
      ['fetch_latency_avg', 'Fetch latency in ms.', (stats) => stats.transfers.average],
    ],
    byTopic: [
      ['records_consumed_total', 'Records delivered.', (totals) => totals.records],
      ['bytes_consumed_total', 'Size of the keys and values delivered.', (totals) => totals.bytes],
    ],
  },
]

/** Extra producer metrics that are exported only with `bridge.metrics=strimziMetricsReporter`. */
const reporterGroups: readonly MetricGroup[] = [
  {
    client: 'producer',
    type: 'producer-metrics',
    byClient: [
      [
        'record_send_total',
        'Records written.',
        ({ topics }) => [...topics.values()].reduce((sum, { records }) => sum + records, 0),
      ],
    ],
  },
  {
    client: 'producer',
    type: 'producer-node-metrics',
    byClient: [['request_latency_avg', 'Produce latency in ms.', (it) => it.transfers.average]],
  },
]

/** The sections of `/metrics`, with the names that Strimzi's bridge dashboards query. */
export function bridgeSections(style: MetricsStyle): Sections {
  const all = style === 'jmxPrometheusExporter' ? groups : [...groups, ...reporterGroups]
  return [...httpSections(), ...all.flatMap((group) => clientSections(group, style))]
}

function httpSections(): Sections {
  const families = <Row>(metrics: readonly Metric<Row>[]): MetricFamily<Row>[] =>
    metrics.map((metric) => familyOf(`strimzi_bridge_http_server_${metric[0]}`, metric))
  return [
    unlabeledSection(
      (scrape: BridgeScrape) => scrape,
      families<BridgeScrape>([
        ['active_connections', 'Open HTTP connections.', ({ server }) => server.activeConnections],
        ['active_requests', 'HTTP requests in flight.', ({ server }) => server.activeRequests],
        ['bytes_read_total', 'Bytes of request bodies.', ({ http }) => http.bytesRead],
        ['bytes_written_total', 'Bytes of response bodies.', ({ http }) => http.bytesWritten],
      ]),
    ),
    unlabeledSection(
      (scrape: BridgeScrape) => scrape,
      [
        {
          name: 'samsa_bridge_streams',
          type: 'gauge',
          help: 'Open streams.',
          read: ({ streamsCount }) => streamsCount,
        },
      ],
    ),
    section<RequestSeries, BridgeScrape>({
      labels: ['code', 'method', 'path'],
      rows: ({ http }) => http.series.values(),
      labelsOf: ({ code, method, path }) => [String(code), method, path],
      families: families<RequestSeries>([['requests_total', 'HTTP requests.', (it) => it.count]]),
    }),
  ]
}

function clientSections(group: MetricGroup, style: MetricsStyle): Sections {
  const { client, type, byClient = [], byTopic = [] } = group
  const isJmx = style === 'jmxPrometheusExporter'
  const families = <Row>(metrics: readonly Metric<Row>[]): MetricFamily<Row>[] =>
    metrics.map((metric) => {
      const reported = `${type.replaceAll('-', '_')}_${metric[0].replace(/_total$/, '')}`
      const name = isJmx
        ? `strimzi_bridge_kafka_${client}_${metric[0]}`
        : `kafka_${client}_${reported}`
      return familyOf(name, metric)
    })
  // The group label is needed because consumer instances in different groups can have the same client ID.
  const labels = [isJmx ? 'clientId' : 'client_id', 'group', 'type']
  const labelsOf = (stats: ClientStats): string[] => [
    stats.clientId,
    stats.groupId,
    isJmx ? type : '',
  ]
  return [
    section<ClientStats, BridgeScrape>({
      labels,
      rows: (scrape) => scrape[client],
      labelsOf,
      families: families(byClient),
    }),
    section<TopicTotals & { readonly labels: readonly string[] }, BridgeScrape>({
      labels: [...labels, 'topic'],
      rows: (scrape) =>
        scrape[client].flatMap((stats) =>
          [...stats.topics].map(([topic, it]) => ({ ...it, labels: [...labelsOf(stats), topic] })),
        ),
      labelsOf: (row) => row.labels,
      families: families(byTopic),
    }),
  ]
}

function familyOf<Row>(name: string, [ownName, help, read]: Metric<Row>): MetricFamily<Row> {
  return { name, type: ownName.endsWith('_total') ? 'counter' : 'gauge', help, read }
}
