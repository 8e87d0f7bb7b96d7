import type { Meter } from '../../quotas/meter.ts'
import type { NodeQuotas } from '../../quotas/node-quotas.ts'
import { type MetricFamily, section, type MetricsSection, unlabeledSection } from '../section.ts'

/**
 * Each quota reports metrics for only this many user and client ID combinations, the most recently active. Clients
 * choose their own IDs, so there could be any number.
 */
const GROUPS_MAX = 200
const LABEL_CHARACTERS_MAX = 256

interface Row {
  readonly labels: readonly string[]
  readonly meter: Meter
  readonly nowMs: number
}

/** The quota types. `type` and `rate` are parts of Apache Kafka's metric names. */
const kinds = [
  { quota: 'produce', type: 'produce', rate: 'byte_rate', about: 'Bytes produced per second' },
  { quota: 'fetch', type: 'fetch', rate: 'byte_rate', about: 'Bytes fetched per second' },
  {
    quota: 'request',
    type: 'request',
    rate: 'request_time',
    about: 'Percentage of event loop time used',
  },
  {
    quota: 'mutation',
    type: 'controllermutation',
    rate: 'mutation_rate',
    about: 'Partitions created or deleted per second',
  },
] as const

type Kind = (typeof kinds)[number]

function gauge<Of>(name: string, help: string, read: (row: Of) => number): MetricFamily<Of> {
  return { name: `kafka_server_${name}`, type: 'gauge', help, read }
}

const tokens = gauge<Row>(
  'controllermutation_tokens',
  'Partition creations and deletions left in the controller mutation quota. Negative while the quota is exceeded.',
  ({ meter, nowMs }) => meter.bucket.tokens(meter.limit, nowMs),
)

function rowsOf(quotas: NodeQuotas, kind: Kind): Iterable<Row> {
  const nowMs = quotas.nowMs()
  // Deduplicate the rows by their labels. Long user names and client IDs are shortened and can then collide, and
  // Prometheus rejects duplicate series.
  const rows = new Map<string, Row>()
  for (const meter of quotas[kind.quota].meters(nowMs).slice(-GROUPS_MAX)) {
    const { clientId = '', user = '' } = meter.group
    const labels = [user, clientId].map((name) =>
      name.slice(0, LABEL_CHARACTERS_MAX).toWellFormed(),
    )
    rows.set(JSON.stringify(labels), { labels, meter, nowMs })
  }
  return rows.values()
}

function groupsSection(kind: Kind): MetricsSection {
  return section<Row>({
    labels: ['user', 'clientId'],
    labelsOf: ({ labels }) => labels,
    rows: ({ node }) => (node.quotas === undefined ? [] : rowsOf(node.quotas, kind)),
    families: [
      gauge(
        `${kind.type}_${kind.rate}`,
        `${kind.about} by the clients that share a quota.`,
        ({ meter, nowMs }) => meter.rate.perSecond(nowMs),
      ),
      gauge(
        `${kind.type}_throttle_time`,
        'Average throttle time of throttled requests, in milliseconds.',
        ({ meter, nowMs }) => meter.averageThrottleMs(nowMs),
      ),
      ...(kind.quota === 'mutation' ? [tokens] : []),
    ],
  })
}

const totalsSection = unlabeledSection<NodeQuotas>(
  ({ node }) => node.quotas,
  [
    ...kinds.map(({ quota, type }) =>
      gauge<NodeQuotas>(
        `${type}_queue_size`,
        `Connections currently throttled by the ${quota} quota.`,
        (quotas) => quotas.throttled.countOf(quotas[quota]),
      ),
    ),
    {
      name: 'samsa_quota_connections_rejected_total',
      type: 'counter',
      help: 'Connections closed because their IP address exceeded its connection rate quota.',
      read: ({ addresses }) => addresses.rejectedCount,
    },
  ],
)

export const quotaSections: readonly MetricsSection[] = [...kinds.map(groupsSection), totalsSection]
