/**
 * `pnpm suite chaos-failover [--kills N]`: starts three nodes from the installed package, kills the leader of the most
 * partitions with SIGKILL and restarts it, 30 times by default. Meanwhile producers write with acks=all, and consumer groups read and commit. The
 * clients are kafkajs and, if Apache Kafka is installed, its Java clients. Their histories are then checked
 * as by `pnpm check:history`. Prints one row per kill and `N passed, N failed`. On failure, exits with 1 and keeps
 * the histories and the data.
 */
import { join } from 'node:path'
import { Kafka, logLevel } from 'kafkajs'
import { installPackage } from '../install/install-package.ts'
import { installKafka, whyKafkaIsMissing } from '../peers/kafka.ts'
import type { ClusterProcesses } from '../support/cluster-processes.ts'
import { count, parseCommandLine, print } from '../support/command-line.ts'
import { eventually } from '../support/eventually.ts'
import { testThreadsConfigs } from '../support/network-threads.ts'
import { temporaryDirectory } from '../support/temporary-directory.ts'
import { JavaConsumer, JavaProducer } from './cluster/java-clients.ts'
import { checkHistories } from './cluster/check-histories.ts'
import {
  readToEnd,
  recordOffsets,
  RecordedConsumer,
  RecordedProducer,
} from './cluster/kafkajs-clients.ts'
import { Recorder } from './cluster/recorder.ts'
import { runCampaign } from './support/cluster-campaign.ts'
import { type Columns, tableHead, tableRow } from './support/table-row.ts'

const KILLS = 30
const PARTITIONS = 6
const TOPICS = ['kafkajs', 'java'] as const
/** How long the load runs between a node's recovery and the next kill. */
const QUIET_MS = 1500
const DOWNTIME_MS = 1000

const columns: Columns = [
  ['kill', 4],
  ['node', 4],
  ['leader of', 9],
  ['acknowledged', 12],
  ['longest pause ms', 16],
  ['restart ms', 10],
  ['in sync ms', 10],
]

const wait = (ms: number): Promise<void> => new Promise((resolve) => setTimeout(resolve, ms))

class Campaign {
  readonly #cluster: ClusterProcesses
  readonly #kafka: Kafka
  readonly #recorders: Recorder[]

  constructor(cluster: ClusterProcesses) {
    this.#cluster = cluster
    this.#recorders = []
    this.#kafka = new Kafka({
      brokers: cluster.bootstrap.split(','),
      logLevel: logLevel.NOTHING,
      retry: { retries: 50, initialRetryTime: 50, maxRetryTime: 500 },
    })
  }

  get histories(): readonly string[] {
    return this.#recorders.map(({ path }) => path)
  }

  async run(kills: number): Promise<void> {
    const apache = whyKafkaIsMissing() === undefined ? await installKafka() : undefined
    const { bootstrap } = this.#cluster
    const admin = this.#kafka.admin()
    await admin.connect()
    const topics = TOPICS.map((topic) => ({
      topic,
      numPartitions: PARTITIONS,
      replicationFactor: 3,
    }))
    await admin.createTopics({ topics, waitForLeaders: true })
    await admin.disconnect()
    const producers = ['a', 'b'].map(
      (name) =>
        new RecordedProducer(
          this.#kafka,
          this.#recorder(`producer-${name}`),
          name,
          'kafkajs',
          PARTITIONS,
        ),
    )
    const consumers = ['a', 'b'].map(
      (name) =>
        new RecordedConsumer(this.#kafka, this.#recorder(`consumer-${name}`), 'kafkajs', 'kafkajs'),
    )
    await Promise.all([...producers, ...consumers].map((client) => client.start()))
    const java =
      apache === undefined
        ? undefined
        : {
            producer: new JavaProducer(apache, this.#recorder('java-producer'), bootstrap, 'java'),
            consumer: new JavaConsumer(
              apache,
              this.#recorder('java-consumer'),
              bootstrap,
              'java',
              'java',
            ),
          }
    const groups = java === undefined ? ['kafkajs'] : TOPICS
    const witness = this.#recorder('witness')
    print(tableHead(columns))
    for (let kill = 1; kill <= kills; kill++) {
      await wait(QUIET_MS)
      const [id, ledCount] = await this.#findBusiestLeader()
      for (const producer of producers) producer.longestPauseMs = 0
      await this.#cluster.kill(id)
      await wait(DOWNTIME_MS)
      for (const group of groups) {
        await recordOffsets(this.#kafka, witness, group, group, PARTITIONS)
      }
      const restartedMs = performance.now()
      await this.#cluster.start(id)
      const restartMs = Math.round(performance.now() - restartedMs)
      await this.#whenInSync()
      const inSyncMs = Math.round(performance.now() - restartedMs)
      const pauseMs = Math.round(Math.max(...producers.map((producer) => producer.longestPauseMs)))
      const acknowledged = [...producers, ...(java === undefined ? [] : [java.producer])].reduce(
        (sum, producer) => sum + producer.acknowledged,
        0,
      )
      print(tableRow(columns, [kill, id, ledCount, acknowledged, pauseMs, restartMs, inSyncMs]))
    }
    await Promise.all([...producers.map((producer) => producer.stop()), java?.producer.stop()])
    await Promise.all([...consumers.map((consumer) => consumer.stop()), java?.consumer.stop()])
    for (const group of groups) {
      await recordOffsets(this.#kafka, witness, group, group, PARTITIONS)
      await readToEnd(this.#kafka, this.#recorder(`reader-${group}`), group)
    }
  }

  #recorder(client: string): Recorder {
    const recorder = new Recorder(join(this.#cluster.folder, `${client}.history`), client)
    this.#recorders.push(recorder)
    return recorder
  }

  /** Returns the node that leads the most partitions, and their number. A node that has just restarted leads none. */
  async #findBusiestLeader(): Promise<readonly [id: number, count: number]> {
    const admin = this.#kafka.admin()
    await admin.connect()
    const { topics } = await admin.fetchTopicMetadata({ topics: [...TOPICS] })
    await admin.disconnect()
    const leaders = topics.flatMap(({ partitions }) => partitions.map(({ leader }) => leader))
    return this.#cluster.ids
      .map((id) => [id, leaders.filter((leader) => leader === id).length] as const)
      .reduce((most, one) => (one[1] > most[1] ? one : most))
  }

  async #whenInSync(): Promise<void> {
    const admin = this.#kafka.admin()
    await admin.connect()
    await eventually(
      'all replicas are back in the ISR',
      async () => {
        const { topics } = await admin.fetchTopicMetadata({ topics: [...TOPICS] })
        const isInSync = topics.every(({ partitions }) =>
          partitions.every(({ isr, replicas }) => isr.length === replicas.length),
        )
        return isInSync
      },
      60_000,
    )
    await admin.disconnect()
  }
}

const { kills } = parseCommandLine({ kills: count(KILLS) })
const launcher = join(await installPackage(temporaryDirectory('installed')), 'samsa.mjs')

async function runAndCheck(cluster: ClusterProcesses): Promise<void> {
  const campaign = new Campaign(cluster)
  await campaign.run(kills)
  const { counts } = await checkHistories(campaign.histories, print)
  if (counts.size > 0) throw new Error('the client histories contain anomalies')
}

await runCampaign(kills, testThreadsConfigs, runAndCheck, { launcher })
