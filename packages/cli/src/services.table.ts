/**
 * The services. Each has its own script, of the same name (docs/adr/0018-one-package.md). The launcher, the node's
 * script, the container's entry point and the build read this table, so it must not import any code.
 */
import type { CommandEntry } from './frame/command.ts'

/** The services that `samsa dev --with` and `startKafka({ with })` can run. */
export type LocalServiceName =
  | 'bridge'
  | 'exporter'
  | 'balancer'
  | 'connect'
  | 'registry'
  | 'console'

interface ServiceEntry {
  /** The service's commands. The first one runs the service, and takes `--ready-file`. */
  readonly commands: readonly [CommandEntry, ...CommandEntry[]]
  /** The other scripts that the service loads while it runs. `pnpm start --with` builds them too. */
  readonly loads?: readonly ('schemas' | 'connectors' | 'schema-worker' | 'search-worker')[]
  readonly local?: LocalService
}

/** How a service runs in a worker thread beside a local broker. */
interface LocalService {
  /** The module that exports the `ServiceDefinition` under the service's name. */
  readonly module: string
  /** The label of the service's URL in the startup message of `samsa dev`. */
  readonly title: string
  /** The description in the help of `--with`. */
  readonly about: string
  readonly listeners: readonly LocalListener[]
  readonly defaults?: Readonly<Record<string, string>>
  /** The key prefixes under which the service gets the broker's address and login. Defaults to `kafka.`. */
  readonly clientPrefixes?: readonly string[]
  /** How long the service may take to stop before its thread is terminated, if it needs more than the default. */
  readonly stopMsMax?: number
}

interface LocalListener {
  /** The name of the listener's `ServiceAddress`. */
  readonly name: string
  readonly usualPort: number
  readonly portKey: string
  /** The key that takes the host. If absent, `portKey` takes `host:port`. */
  readonly hostKey?: string
  /** What comes before `host:port` if the key takes a URL. */
  readonly urlPrefix?: string
}

export const services: Readonly<
  Record<string, ServiceEntry> & Record<LocalServiceName, ServiceEntry & { local: LocalService }>
> = {
  bridge: {
    commands: [
      {
        words: ['bridge'],
        summary: 'run the HTTP Bridge, to produce and consume over HTTP',
        elsewhere: ['kafka-bridge', 'rest-proxy'],
        module: './commands/bridge.ts',
      },
    ],
    loads: ['schemas'],
    local: {
      module: '@samsa/bridge',
      title: 'HTTP Bridge',
      about: 'HTTP',
      listeners: [
        { name: 'http', usualPort: 8080, portKey: 'http.port', hostKey: 'http.host' },
        { name: 'management', usualPort: 8081, portKey: 'management.port', hostKey: 'http.host' },
      ],
    },
  },
  exporter: {
    commands: [
      {
        words: ['exporter'],
        summary: 'run the Prometheus exporter for topic offsets and consumer lag',
        elsewhere: ['kafka_exporter', 'kafka-exporter'],
        module: './commands/exporter.ts',
      },
    ],
    local: {
      module: '@samsa/exporter',
      title: 'Exporter (offsets and consumer lag)',
      about: 'consumer lag for Prometheus',
      listeners: [{ name: 'metrics', usualPort: 9308, portKey: 'web.listen-address' }],
    },
  },
  balancer: {
    commands: [
      {
        words: ['balancer'],
        summary: "run the balancer, with Cruise Control's REST API and self-healing",
        elsewhere: ['cruise-control'],
        module: './commands/balancer.ts',
      },
    ],
    local: {
      module: '@samsa/balancer',
      title: "Balancer (Cruise Control's API)",
      about: "Cruise Control's API",
      listeners: [
        {
          name: 'http',
          usualPort: 9090,
          portKey: 'webserver.http.port',
          hostKey: 'webserver.http.address',
        },
      ],
    },
  },
  connect: {
    commands: [
      {
        words: ['connect', 'start'],
        summary: 'run a Kafka Connect worker',
        elsewhere: ['connect-distributed', 'connect-standalone'],
        module: './commands/connect-start.ts',
      },
      {
        words: ['connect', 'run'],
        summary: 'run one Kafka Connect connector from a file',
        module: './commands/connect-run.ts',
      },
    ],
    loads: ['connectors'],
    local: {
      module: './services/local-connect.ts',
      title: 'Kafka Connect',
      about: 'Kafka Connect',
      listeners: [{ name: 'http', usualPort: 8083, portKey: 'listeners', urlPrefix: 'http://' }],
      // Connect runs as a distributed worker, so that its connectors last as long as the broker's data.
      defaults: {
        'group.id': 'connect-cluster',
        'config.storage.topic': 'connect-configs',
        'offset.storage.topic': 'connect-offsets',
        'status.storage.topic': 'connect-status',
        'config.storage.replication.factor': '-1',
        'offset.storage.replication.factor': '-1',
        'status.storage.replication.factor': '-1',
        'offset.storage.partitions': '1',
        'status.storage.partitions': '1',
        'offset.flush.interval.ms': '1000',
        'scheduled.rebalance.max.delay.ms': '0',
      },
      // Connectors' clients do not inherit the worker's login.
      clientPrefixes: ['kafka.', 'producer.', 'consumer.'],
    },
  },
  registry: {
    commands: [
      {
        words: ['registry', 'start'],
        summary: "run a schema registry with Confluent's REST API",
        elsewhere: ['schema-registry-start', 'schema-registry'],
        module: './commands/registry-start.ts',
      },
    ],
    loads: ['schema-worker'],
    local: {
      module: '@samsa/registry/node',
      title: 'Schema registry',
      about: 'schema registry',
      listeners: [{ name: 'http', usualPort: 8081, portKey: 'listeners', urlPrefix: 'http://' }],
    },
  },
  console: {
    commands: [
      {
        words: ['console'],
        summary: 'run the web console, to work with a cluster in a browser',
        elsewhere: ['kafka-ui', 'akhq', 'kafdrop'],
        module: './commands/console.ts',
      },
    ],
    loads: ['schemas', 'search-worker'],
    local: {
      module: '@samsa/console/node',
      title: 'Web console',
      about: 'web console',
      listeners: [{ name: 'http', usualPort: 9080, portKey: 'http.port', hostKey: 'http.host' }],
      // A redrive repeats records unless it can send them and then list them as sent. Each may take 30 s.
      stopMsMax: 65_000,
    },
  },
}

export function isLocalServiceName(name: unknown): name is LocalServiceName {
  return typeof name === 'string' && services[name]?.local !== undefined
}

export const localServiceNames: readonly LocalServiceName[] =
  Object.keys(services).filter(isLocalServiceName)
