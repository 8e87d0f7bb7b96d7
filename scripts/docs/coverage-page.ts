export const COVERAGE_PAGE = 'docs/coverage.md'

/** An API as defined by the protocol schemas. */
export interface KnownApi {
  readonly key: number
  readonly name: string
  readonly versionMin: number
  readonly versionMaxStable: number
  readonly listeners: readonly string[]
}

/** The versions of an API that a handler supports. */
export interface ServedApi {
  readonly versions: readonly [min: number, max: number]
  readonly advertised?: readonly [min: number, max: number]
}

const head = `# Kafka feature and API coverage

This page compares Samsa with Apache Kafka 4.3.1.

## Supported

| Area | Features |
| --- | --- |
| Producing | All acks settings, idempotence, gzip, snappy, lz4 and zstd, headers, both timestamp types |
| Consuming | Fetch sessions, long polling, offset lookup by time |
| Consumer groups | The classic protocol and the consumer protocol (KIP-848), with online migration between them; static membership, cooperative rebalancing, server-side assignors and regular expressions, committed offsets |
| [Transactions](transactions.md) | Atomic writes and offset commits, fencing, \`read_committed\`, and \`transaction.version\` 0 to 2 (KIP-890) |
| Administration | Topics, partitions, records, groups and offsets; configs of topics, brokers, groups and loggers; log directories, producers, feature levels, the metadata quorum, leader elections |
| Storage | Kafka's formats for segments, indexes, leader epochs, producer snapshots and checkpoints; retention by time and size; log compaction; crash recovery |
| Metadata | KRaft: a \`__cluster_metadata\` log with Kafka's records and snapshots |
| [Clusters](clusters.md) | Replication with acks=all, \`min.insync.replicas\` and eligible leader replicas (KIP-966); failover of partitions, groups and the active controller; rack-aware placement |
| [Dynamic quorum](operations/voters.md) | Adding, removing and replacing voters at runtime (KIP-853) |
| [Reassignment](operations/reassignment.md) | Reassigning partitions between brokers, and changing the replication factor |
| [Security](security.md) | TLS; SASL with PLAIN, SCRAM, OAUTHBEARER and delegation tokens; ACLs; client quotas |

## Not supported

| Feature | Behavior |
| --- | --- |
| Share groups, streams groups | Planned. Their feature levels stay 0. |
| Client metrics | Subscriptions are stored and described, but no metrics are collected from clients. |
| Kerberos, tiered storage, custom Java classes (login modules, authorizers, principal builders) | The node does not start if they are configured. |
| Message formats 0 and 1 (before Kafka 0.11) | Producers cannot write them. In existing segments they can be read but are not replicated, and [log recovery](formats/segment.md#recovery-after-an-unclean-shutdown) fails with \`LOG_OLD_FORMAT\` if it finds one. |

Samsa keeps all KRaft metadata records, even those of features that it does not support.

## APIs

Samsa supports these API versions on broker and controller listeners. An API is **planned** if only Apache Kafka
supports it on that listener, and marked **–** if neither does. As in Kafka, ApiVersions omits unsupported APIs, and a
request for one closes the connection.

| Key | API | Kafka 4.3.1 | Broker | Controller |
| --- | --- | --- | --- | --- |
`

const tail = `
This page is generated from Samsa's request handlers by \`pnpm generate\`.
`

function range([min, max]: readonly [number, number]): string {
  return min === max ? `v${min}` : `v${min}–${max}`
}

function status(api: KnownApi, listener: string, served: ServedApi | undefined): string {
  if (!api.listeners.includes(listener)) return '–'
  if (served === undefined) return 'planned'
  const { advertised } = served
  const note = advertised === undefined ? '' : ` (advertised ${range(advertised)}, as Kafka does)`
  return `${range(served.versions)}${note}`
}

/** The APIs that one kind of listener supports, by API key. */
export type ServedApis = ReadonlyMap<number, ServedApi>

/** Renders the API coverage page, with one row per API, ordered by API key. */
export function coveragePage(
  apis: readonly KnownApi[],
  broker: ServedApis,
  controller: ServedApis,
): string {
  const rows = apis
    .toSorted((one, other) => one.key - other.key)
    .map((api) => {
      const theirs = range([api.versionMin, api.versionMaxStable])
      const onBroker = status(api, 'broker', broker.get(api.key))
      const onController = status(api, 'controller', controller.get(api.key))
      return `| ${api.key} | ${api.name} | ${theirs} | ${onBroker} | ${onController} |\n`
    })
  return head + rows.join('') + tail
}
