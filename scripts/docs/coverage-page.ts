export const COVERAGE_PAGE = 'docs/coverage.md'

/** An API as the protocol's schemas know it. */
export interface KnownApi {
  readonly key: number
  readonly name: string
  readonly versionMin: number
  readonly versionMaxStable: number
  readonly listeners: readonly string[]
}

/** An API as the handler table serves it. */
export interface ServedApi {
  readonly versions: readonly [min: number, max: number]
  readonly advertised?: readonly [min: number, max: number]
}

const head = `# Coverage

Every API of Kafka 4.3.1, and which versions a node serves: on the listeners for clients, and on those of controllers.
**Planned** is what Kafka serves there and Samsa does not yet; **–** is what Kafka refuses there as well. This page is
made from the handler tables by \`pnpm generate\`; ApiVersions advertises from the same tables, so what is not served
is neither advertised nor answered: the connection closes, as Kafka's does.

| key | API | Kafka 4.3.1 | broker | controller |
| --- | --- | --- | --- | --- |
`

const tail = `
## What works

- Producing: all acks settings, idempotence, gzip, snappy, lz4 and zstd, headers, timestamps of either kind.
- Consuming: fetch sessions, long polls, look-ups by offset and time, classic consumer groups with static members and
  cooperative rebalancing, committed offsets.
- Administration: topics, partitions, records, groups and their offsets; configurations of topics, brokers, groups,
  client metrics and loggers; log directories, producers, feature levels, the metadata quorum, elections and
  reassignments.
- Storage: segments, indexes, leader epochs, producer snapshots and checkpoints in Kafka's formats; retention by time and
  size, compaction; recovery after a crash.
- Metadata: a real \`__cluster_metadata\` log with Kafka's records and snapshots, read back at start.
- [Clusters](clusters.md): a quorum of controllers; replication with acks=all, \`min.insync.replicas\` and eligible leader
  replicas (KIP-966); fail-over of partitions, groups and the active controller; placement by racks.
- [Voters](operations/voters.md) are added, removed and replaced while the cluster runs (KIP-853).
- [Moves of partitions](operations/moves.md) between brokers, and changes of the replication factor.
- [Security](security.md): TLS; SASL with PLAIN, SCRAM, OAUTHBEARER and delegation tokens; ACLs; client quotas.

## What does not, or not yet

- Kerberos and Java classes of your own (login modules, authorizers, principal builders) are refused at start.
- Records of the message formats 0 and 1, which old data directories bring along, are read, and not copied to other nodes.
- Transactions are planned: a transactional id gets an error that clients do not retry. Those that a data directory
  brings along are respected: \`read_committed\` ends before open ones and leaves out aborted ones.
- Consumer groups of the classic protocol (static members and cooperative rebalancing included). Groups of
  KIP-848, share groups and streams groups are planned; their feature levels stay 0.
- Topics may be created with \`cleanup.policy=compact\`; records without a key are refused there.
- Configurations of client metrics are kept and described; clients are not asked for their metrics yet.
- Records of every metadata type are replayed and kept, also where their APIs are planned.
`

function range([min, max]: readonly [number, number]): string {
  return min === max ? `v${min}` : `v${min}–${max}`
}

function status(api: KnownApi, listener: string, served: ServedApi | undefined): string {
  if (!api.listeners.includes(listener)) return '–'
  if (served === undefined) return 'planned'
  const { advertised } = served
  const told = advertised === undefined ? '' : ` (advertised ${range(advertised)}, as Kafka does)`
  return `${range(served.versions)}${told}`
}

/** What the listeners of one kind serve, by key. */
export type ServedApis = ReadonlyMap<number, ServedApi>

/** Rows by API key. */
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
