import type { Meter } from '../../quotas/meter.ts'
import type { NodeQuotas } from '../../quotas/node-quotas.ts'
import { type Family, section, type Section, single } from '../section.ts'

/** Clients choose their ids: for each quota the page shows so many groups, the most recently active. */
const GROUPS_MAX = 200
const LABEL_CHARACTERS_MAX = 256

interface Row {
  readonly labels: readonly string[]
  readonly meter: Meter
  readonly nowMs: number
}

/** `type` and `rate` are Apache Kafka's names. */
const kinds = [
  { quota: 'produce', type: 'produce', rate: 'byte_rate', about: 'Bytes produced per second' },
  { quota: 'fetch', type: 'fetch', rate: 'byte_rate', about: 'Bytes fetched per second' },
  {
    quota: 'request',
    type: 'request',
    rate: 'request_time',
    about: "Percent of the event loop's time",
  },
  {
    quota: 'mutation',
    type: 'controllermutation',
    rate: 'mutation_rate',
    about: 'Partitions created or deleted per second',
  },
] as const

type Kind = (typeof kinds)[number]

function gauge<Of>(name: string, help: string, read: (row: Of) => number): Family<Of> {
  return { name: `kafka_server_${name}`, type: 'gauge', help, read }
}

const tokens = gauge<Row>(
  'controllermutation_tokens',
  'Partitions that may be created or deleted now; negative while the quota is overdrawn.',
  ({ meter, nowMs }) => meter.bucket.tokens(meter.limit, nowMs),
)

function rowsOf(quotas: NodeQuotas, kind: Kind): Iterable<Row> {
  const nowMs = quotas.nowMs()
  // Shortened labels may be equal, and a page must not have a series twice.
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

function groupsSection(kind: Kind): Section {
  return section<Row>({
    labels: ['user', 'clientId'],
    labelsOf: ({ labels }) => labels,
    rows: ({ node }) => (node.quotas === undefined ? [] : rowsOf(node.quotas, kind)),
    families: [
      gauge(
        `${kind.type}_${kind.rate}`,
        `${kind.about}, of clients that share a quota.`,
        ({ meter, nowMs }) => meter.rate.perSecond(nowMs),
      ),
      gauge(
        `${kind.type}_throttle_time`,
        'Average throttle time of their throttled requests, in milliseconds.',
        ({ meter, nowMs }) => meter.averageThrottleMs(nowMs),
      ),
      ...(kind.quota === 'mutation' ? [tokens] : []),
    ],
  })
}

const totalsSection = single<NodeQuotas>(
  ({ node }) => node.quotas,
  [
    ...kinds.map(({ quota, type }) =>
      gauge<NodeQuotas>(
        `${type}_queue_size`,
        `Connections that wait for their ${quota} quota.`,
        (quotas) => quotas.throttled.countOf(quotas[quota]),
      ),
    ),
    {
      name: 'samsa_quota_connections_rejected_total',
      type: 'counter',
      help: 'Connections that were closed because their address exceeded its connection rate.',
      read: ({ addresses }) => addresses.rejectedCount,
    },
  ],
)

export const quotaSections: readonly Section[] = [...kinds.map(groupsSection), totalsSection]
