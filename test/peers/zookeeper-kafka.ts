/** Runs one broker of an Apache Kafka release from before 4.0, with its ZooKeeper. */
import { mkdir, mkdtemp, rm } from 'node:fs/promises'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { freePorts } from '../support/free-ports.ts'
import { cache } from './cache.ts'
import { installJars } from './installers.ts'
import { fastStartOptions, javaExecutable, whyJavaIsUnusable } from './kafka.ts'
import { PeerProcess } from './peer-process.ts'
import type { Command } from './run-program.ts'
import { formatSettings, HOST, type Settings, writeConfig } from './settings.ts'

/** The oldest release that the client supports, the last without topic IDs, and the last with ZooKeeper. */
export const zooKeeperReleases = ['2.1.1', '2.7.2', '3.9.1'] as const
export type ZooKeeperRelease = (typeof zooKeeperReleases)[number]

/** The ZooKeeper 3.4 of Kafka 2.1 cannot resolve its server's address on Java 14 and later. */
const ZOOKEEPER_3_5 = 'org.apache.zookeeper:zookeeper:3.5.9'

const jars: Readonly<Record<ZooKeeperRelease, readonly string[]>> = {
  '2.1.1': ['org.apache.kafka:kafka_2.12:2.1.1', ZOOKEEPER_3_5],
  '2.7.2': ['org.apache.kafka:kafka_2.13:2.7.2'],
  '3.9.1': ['org.apache.kafka:kafka_2.13:3.9.1'],
}

/** These replace the releases' own SLF4J jars, whose Log4j prints nothing without a config file. */
const loggers = ['org.slf4j:slf4j-api:1.7.36', 'org.slf4j:slf4j-simple:1.7.36']

const START_MS_MAX = 90_000

const brokerDefaults: Settings = {
  'broker.id': 1,
  'zookeeper.connection.timeout.ms': 60_000,
  'zookeeper.session.timeout.ms': 40_000,
  'offsets.topic.replication.factor': 1,
  'offsets.topic.num.partitions': 1,
  'transaction.state.log.replication.factor': 1,
  'transaction.state.log.min.isr': 1,
  'transaction.state.log.num.partitions': 1,
  'group.initial.rebalance.delay.ms': 0,
  'log.cleaner.dedupe.buffer.size': 2 << 20,
}

export interface ZooKeeperKafka {
  readonly bootstrap: string
  /** ZooKeeper's `host:port`. */
  readonly zooKeeper: string
  /** The path of the broker's log file. */
  readonly log: string
  /** Returns the command that runs `java` with the release's jars. `args` name a class or a source file. */
  java(args: readonly string[]): Command
  /** Kills both servers, and deletes their data. */
  remove(): Promise<void>
}

/** Returns the class path of a release, and installs the release on first use. */
export async function installZooKeeperKafka(release: ZooKeeperRelease): Promise<string> {
  const problem = whyJavaIsUnusable(javaExecutable)
  if (problem !== undefined) throw new Error(problem)
  const directory = await cache.install(`kafka-zookeeper-${release}`, (into) =>
    installJars(join(into, 'libs'), [...loggers, ...jars[release]], ['org.slf4j']),
  )
  return join(directory, 'libs', '*')
}

/** Starts ZooKeeper and a broker on free loopback ports. `config` has broker keys. */
export async function startZooKeeperKafka(
  release: ZooKeeperRelease,
  config: Settings = {},
): Promise<ZooKeeperKafka> {
  const classPath = await installZooKeeperKafka(release)
  const java = (args: readonly string[]): Command => [
    javaExecutable,
    [...fastStartOptions, '-Xmx256m', '-cp', classPath, ...args],
  ]
  const root = await mkdtemp(join(tmpdir(), 'samsa-kafka-zookeeper-'))
  const [port, clientPort] = (await freePorts(2)) as [number, number]
  const [bootstrap, zooKeeper] = [`${HOST}:${port}`, `${HOST}:${clientPort}`]
  const servers: PeerProcess[] = []
  const start = async (name: string, main: string, ready: RegExp, keys: Settings) => {
    const directory = join(root, name)
    await mkdir(directory)
    const command = java([main, writeConfig(directory, 'server.properties', formatSettings(keys))])
    const server = new PeerProcess(`${name} of Kafka ${release}`, directory, {
      command,
      startMsMax: START_MS_MAX,
      isReady: (readLog) => ready.test(readLog()),
    })
    servers.push(server)
    await server.waitUntilReady()
    return server
  }
  const remove = async (): Promise<void> => {
    await Promise.all(servers.map((server) => server.kill()))
    await rm(root, { recursive: true, force: true })
  }
  try {
    await start('zookeeper', 'org.apache.zookeeper.server.ZooKeeperServerMain', /binding to port/, {
      dataDir: join(root, 'zookeeper/data'),
      clientPort,
      clientPortAddress: HOST,
      'admin.enableServer': false,
      forceSync: 'no',
    })
    const { log } = await start('broker', 'kafka.Kafka', /\[KafkaServer id=\d+\] started/, {
      ...brokerDefaults,
      listeners: `PLAINTEXT://${bootstrap}`,
      'log.dirs': join(root, 'broker/data'),
      'zookeeper.connect': zooKeeper,
      ...config,
    })
    return { bootstrap, zooKeeper, log, java, remove }
  } catch (error) {
    await remove()
    throw error
  }
}
