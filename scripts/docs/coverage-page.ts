import { KAFKA_VERSION } from '@samsa/base'
import { joinBlocks, table } from './markdown.ts'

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

This page compares Samsa with Apache Kafka ${KAFKA_VERSION}.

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
| [Share groups](consumer-groups.md#share-groups) | Both acquire modes, lock renewal, lag and dead-letter queues |
| [Streams groups](consumer-groups.md#streams-groups) | The streams protocol (KIP-1071), with the sticky assignor and standby tasks |
| [Clusters](clusters.md) | Replication with acks=all, \`min.insync.replicas\` and eligible leader replicas (KIP-966); failover of partitions, groups and the active controller; rack-aware placement |
| [Dynamic quorum](operations.md) | Adding, removing and replacing voters at runtime (KIP-853) |
| [Reassignment](operations.md) | Reassigning partitions between brokers, and changing the replication factor |
| [Tiered storage](tiered-storage.md) | In an object store (KIP-405), with disabling, quotas and delayed copies; restoring a topic from the store, which Apache Kafka does not have |
| [Client metrics](monitoring.md) | Subscriptions and pushes (KIP-714), served in Prometheus' format |
| [Security](security.md) | TLS; SASL with PLAIN, SCRAM, OAUTHBEARER and delegation tokens; ACLs; client quotas |

## Not supported

| Feature | Behavior |
| --- | --- |
| Topology descriptions of streams groups | StreamsGroupTopologyDescriptionUpdate returns UNSUPPORTED_VERSION, as in Apache Kafka without a plug-in. |
| Kerberos; tiered storage with client-side encryption; custom Java classes (login modules, authorizers, principal builders, other remote storage plug-ins) | The node does not start if they are configured. |
| Message formats 0 and 1 (before Kafka 0.11) | Producers cannot write them. In existing segments they can be read but are not replicated, and log recovery fails with \`LOG_OLD_FORMAT\` if it finds one. |

Samsa keeps all KRaft metadata records, even those of features that it does not support.

## APIs

Samsa supports the same versions of these APIs as Apache Kafka, on the same listeners, unless noted. As in
Kafka, ApiVersions omits unsupported APIs, and a request for one closes the connection.
`

const tail = `
This page is generated from Samsa's request handlers by \`pnpm generate\`.
`

function range([min, max]: readonly [number, number]): string {
  return min === max ? `v${min}` : `v${min}–${max}`
}

/** Names a listener that serves an API, with its versions if they differ from those of Apache Kafka. */
function describeListener(
  listener: string,
  served: ServedApi | undefined,
  kafkaRange: string,
): string {
  if (served === undefined) return `not yet on the ${listener}`
  const { versions } = served
  const limit = range(versions) === kafkaRange ? '' : ` (only ${range(versions)})`
  return listener + limit
}

/** The APIs that one kind of listener supports, by API key. */
export type ServedApis = ReadonlyMap<number, ServedApi>

/** Renders the API coverage page, with one row per API, grouped by listener. */
export function coveragePage(
  apis: readonly KnownApi[],
  broker: ServedApis,
  controller: ServedApis,
): string {
  const { supported = [], planned = [] } = Object.groupBy(
    apis.toSorted((one, other) => one.key - other.key),
    ({ key }) => (broker.has(key) || controller.has(key) ? 'supported' : 'planned'),
  )
  const rows = supported.map(({ key, name, versionMin, versionMaxStable, listeners }) => {
    const versions = range([versionMin, versionMaxStable])
    const described = Object.entries({ broker, controller })
      .filter(([listener]) => listeners.includes(listener))
      .map(([listener, served]) => describeListener(listener, served.get(key), versions))
    const advertised = (broker.get(key) ?? controller.get(key))?.advertised
    const note = advertised === undefined ? '' : ` (advertises ${range(advertised)}, as Kafka does)`
    return {
      listeners: described.join(' and '),
      api: `${name} (${key})`,
      versions: versions + note,
    }
  })
  const sections = [...Map.groupBy(rows, ({ listeners }) => listeners)].flatMap(
    ([listeners, group]) => [
      `### Served by the ${listeners}`,
      table(
        ['API (key)', 'Versions'],
        group.map(({ api, versions }) => [api, versions]),
      ),
    ],
  )
  const plannedNames = planned.map(({ key, name }) => `${name} (${key})`).join(', ')
  const plannedText = planned.length === 0 ? '' : `\nPlanned: ${plannedNames}.\n`
  return `${head}\n${joinBlocks(sections)}\n${plannedText}${tail}`
}
