import type { ConfigType, Constraint } from '@samsa/base/settings'
import type { ConsumerOptions } from '../consumer/options.ts'
import type { ProducerOptions } from '../producer/options.ts'

export type ClientKind = 'admin' | 'producer' | 'consumer'

/** A property of Apache Kafka's Java clients. */
export type ClientProperty = { readonly clients: readonly ClientKind[] } & (
  | {
      readonly use: 'applied'
      readonly type: ConfigType
      readonly constraint: Constraint
      /** The option that takes the value unchanged. Absent if the value needs a conversion. */
      readonly option?: keyof ProducerOptions | keyof ConsumerOptions
    }
  /** Tuning that does not change which records are written or read. */
  | { readonly use: 'ignored' }
  | {
      readonly use: 'unsupported'
      readonly reason: string
      /** Matches the values that ask for what this client does anyway. */
      readonly harmless: RegExp
    }
)

type Applied = Extract<ClientProperty, { use: 'applied' }>
type Option = NonNullable<Applied['option']>
type Clients = readonly ClientKind[]

const all: Clients = ['admin', 'producer', 'consumer']
const producer: Clients = ['producer']
const consumer: Clients = ['consumer']
const any: Constraint = { kind: 'any' }
/** Node.js timers overflow above this. */
const INT_MAX = 2 ** 31 - 1

function applied(
  clients: Clients,
  type: ConfigType,
  constraint: Constraint,
  option?: Option,
): Applied {
  return { clients, use: 'applied', type, constraint, ...(option && { option }) }
}

function integer(
  clients: Clients,
  min: number,
  option: Option,
  max: number | null = INT_MAX,
): Applied {
  return applied(clients, 'long', { kind: 'range', min, max, also: null }, option)
}

function choice(clients: Clients, values: readonly string[], option: Option): Applied {
  return applied(clients, 'string', { kind: 'oneOf', values, isCaseInsensitive: false }, option)
}

function ignored(clients: Clients, ...names: readonly string[]): [string, ClientProperty][] {
  return names.map((name) => [name, { clients, use: 'ignored' }])
}

function unsupported(clients: Clients, reason: string, harmless = /^$/): ClientProperty {
  return { clients, use: 'unsupported', reason, harmless }
}

const noJava = 'Samsa does not load Java classes'
const bytesOnly = 'keys and values pass through as bytes'

/** The properties of Kafka 4.4's clients, except `ssl.*`, `sasl.*` and the declarations of config providers. */
export const clientPropertyTable: ReadonlyMap<string, ClientProperty> = new Map([
  ['bootstrap.servers', applied(all, 'list', any)],
  ['client.id', applied(all, 'string', any)],
  ['security.protocol', applied(all, 'string', any)],
  ['config.providers', applied(all, 'list', any)],
  ['default.api.timeout.ms', integer(['admin', 'consumer'], 1, 'operationMsMax')],
  ['metadata.max.age.ms', integer(all, 0, 'metadataMsMax', null)],
  ['reconnect.backoff.ms', integer(all, 0, 'reconnectBackoffMs')],
  ['reconnect.backoff.max.ms', integer(all, 0, 'reconnectBackoffMsMax')],
  ['request.timeout.ms', integer(all, 1, 'requestMsMax')],
  ['retry.backoff.ms', integer(all, 0, 'retryBackoffMs')],
  ['retry.backoff.max.ms', integer(all, 0, 'retryBackoffMsMax')],
  ['socket.connection.setup.timeout.ms', integer(all, 1, 'connectMsMax')],
  ...ignored(
    all,
    'bootstrap.resolve.timeout.ms',
    'client.dns.lookup',
    'connections.max.idle.ms',
    'enable.metrics.push',
    'metadata.cluster.check.enable',
    'metadata.recovery.rebootstrap.trigger.ms',
    'metadata.recovery.strategy',
    'metric.reporters',
    'metrics.num.samples',
    'metrics.recording.level',
    'metrics.sample.window.ms',
    'prometheus.metrics.reporter.allowlist',
    'prometheus.metrics.reporter.listener.enable',
    'receive.buffer.bytes',
    'send.buffer.bytes',
    'socket.connection.setup.timeout.max.ms',
  ),
  ...ignored(['admin', 'producer'], 'retries'),
  [
    'bootstrap.controllers',
    unsupported(['admin'], 'the client connects through bootstrap.servers'),
  ],
  ['interceptor.classes', unsupported(['producer', 'consumer'], noJava)],
  ['security.providers', unsupported(all, noJava)],

  [
    'acks',
    applied(producer, 'string', {
      kind: 'oneOf',
      values: ['all', '-1', '0', '1'],
      isCaseInsensitive: false,
    }),
  ],
  ['batch.size', integer(producer, 0, 'batchBytesMax')],
  ['buffer.memory', integer(producer, 1, 'bufferedBytesMax', null)],
  ['compression.type', choice(producer, ['none', 'gzip', 'snappy', 'lz4', 'zstd'], 'codec')],
  ['delivery.timeout.ms', integer(producer, 1, 'deliveryMsMax')],
  ['enable.idempotence', applied(producer, 'boolean', any, 'isIdempotent')],
  ['linger.ms', integer(producer, 0, 'lingerMs')],
  ['max.block.ms', integer(producer, 0, 'operationMsMax', null)],
  ['max.in.flight.requests.per.connection', integer(producer, 1, 'inFlightMax')],
  ['max.request.size', integer(producer, 1, 'requestBytesMax')],
  ...ignored(
    producer,
    'buffer.memory.allocation.strategy',
    'compression.gzip.level',
    'compression.lz4.level',
    'compression.zstd.level',
    'metadata.max.idle.ms',
    'partitioner.adaptive.partitioning.enable',
    'partitioner.availability.timeout.ms',
    'partitioner.rack.aware',
    'transaction.timeout.ms',
  ),
  ['key.serializer', unsupported(producer, bytesOnly, /^$|\.(ByteArray|String)Serializer$/)],
  ['value.serializer', unsupported(producer, bytesOnly, /^$|\.(ByteArray|String)Serializer$/)],
  ['partitioner.class', unsupported(producer, noJava, /^$|\.internals\.DefaultPartitioner$/)],
  [
    'partitioner.ignore.keys',
    unsupported(producer, 'a key always decides the partition', /^false$/i),
  ],
  ['transactional.id', unsupported(producer, 'records are not sent in transactions')],
  [
    'transaction.two.phase.commit.enable',
    unsupported(producer, 'records are not sent in transactions', /^false$/i),
  ],

  ['allow.auto.create.topics', applied(consumer, 'boolean', any, 'allowsTopicCreation')],
  ['auto.offset.reset', choice(consumer, ['earliest', 'latest', 'none'], 'offsetReset')],
  ['check.crcs', applied(consumer, 'boolean', any, 'checksCrcs')],
  ['client.rack', applied(consumer, 'string', any, 'rack')],
  ['fetch.max.bytes', integer(consumer, 0, 'fetchBytesMax')],
  ['fetch.max.wait.ms', integer(consumer, 0, 'fetchWaitMsMax')],
  ['fetch.min.bytes', integer(consumer, 0, 'fetchBytesMin')],
  [
    'group.protocol',
    applied(consumer, 'string', {
      kind: 'oneOf',
      values: ['CLASSIC', 'CONSUMER'],
      isCaseInsensitive: true,
    }),
  ],
  ['group.remote.assignor', applied(consumer, 'string', { kind: 'notBlank' }, 'remoteAssignor')],
  ['heartbeat.interval.ms', integer(consumer, 1, 'heartbeatIntervalMs')],
  ['isolation.level', choice(consumer, ['read_committed', 'read_uncommitted'], 'isolationLevel')],
  ['max.partition.fetch.bytes', integer(consumer, 0, 'partitionFetchBytesMax')],
  ['max.poll.interval.ms', integer(consumer, 1, 'rebalanceTimeoutMs')],
  ['max.poll.records', integer(consumer, 1, 'pollRecordsMax')],
  ['session.timeout.ms', integer(consumer, 1, 'sessionTimeoutMs')],
  ...ignored(consumer, 'auto.commit.interval.ms', 'enable.auto.commit', 'group.id'),
  [
    'exclude.internal.topics',
    unsupported(consumer, 'patterns never match internal topics', /^true$/i),
  ],
  [
    'group.instance.id',
    unsupported(consumer, 'consumers that share one ID would fence each other'),
  ],
  ['key.deserializer', unsupported(consumer, bytesOnly, /^$|\.(ByteArray|String)Deserializer$/)],
  ['value.deserializer', unsupported(consumer, bytesOnly, /^$|\.(ByteArray|String)Deserializer$/)],
  [
    'partition.assignment.strategy',
    unsupported(
      consumer,
      'classic groups use the RangeAssignor; for incremental rebalancing, set group.protocol=consumer',
      /^$|\.RangeAssignor\b/,
    ),
  ],
])

/** The Java clients' `ssl.*` and `sasl.*` properties that `readClientSecurity` applies or rejects. */
export const securityProperties: readonly string[] = [
  'sasl.client.callback.handler.class',
  'sasl.jaas.config',
  'sasl.login.callback.handler.class',
  'sasl.login.class',
  'sasl.login.connect.timeout.ms',
  'sasl.login.read.timeout.ms',
  'sasl.login.refresh.window.factor',
  'sasl.mechanism',
  'sasl.oauthbearer.client.credentials.client.id',
  'sasl.oauthbearer.client.credentials.client.secret',
  'sasl.oauthbearer.header.urlencode',
  'sasl.oauthbearer.jwt.retriever.class',
  'sasl.oauthbearer.scope',
  'sasl.oauthbearer.token.endpoint.url',
  'ssl.cipher.suites',
  'ssl.enabled.protocols',
  'ssl.endpoint.identification.algorithm',
  'ssl.engine.factory.class',
  'ssl.key.password',
  'ssl.keymanager.algorithm',
  'ssl.keystore.certificate.chain',
  'ssl.keystore.key',
  'ssl.keystore.location',
  'ssl.keystore.password',
  'ssl.keystore.type',
  'ssl.protocol',
  'ssl.provider',
  'ssl.secure.random.implementation',
  'ssl.trustmanager.algorithm',
  'ssl.truststore.certificates',
  'ssl.truststore.location',
  'ssl.truststore.password',
  'ssl.truststore.type',
]

/** Matches the Java clients' other `sasl.*` properties. */
export const ignoredSecurityProperty: RegExp =
  /^sasl\.(kerberos\.|login\.(refresh|retry)\.|oauthbearer\.(assertion|clock|expected|jwks|jwt\.validator|scope\.claim|sub\.claim)\.)/
