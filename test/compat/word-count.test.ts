import { type ChildProcess, spawn } from 'node:child_process'
import { join } from 'node:path'
import { fileURLToPath } from 'node:url'
import { Admin, Consumer, Producer } from '@samsa/client'
import type { JsonObject } from '@samsa/protocol/schema'
import { expect, test } from 'vitest'
import { installKafka } from '../peers/kafka.ts'
import { ClusterProcesses } from '../support/cluster-processes.ts'
import { endProcess } from '../support/end-process.ts'
import { eventually } from '../support/eventually.ts'
import { CLOSED, sendRequest } from '../support/schema-client.ts'
import { ServerClasses } from './support/server-classes.ts'
import { clientOptions, readValues } from './support/stored-transactions.ts'

const source = fileURLToPath(new URL('judges/WordCount.java', import.meta.url))

const WORDS = Array.from({ length: 20 }, (_, index) => `word${index}`)
/**
 * The test writes this many input lines more than the Kafka Streams application has committed, so that killing the
 * application interrupts a transaction.
 */
const LINES_AHEAD = 200
const WAIT_MS_MAX = 120_000
const GROUP_ID = 'word-count'

type GroupProtocol = 'classic' | 'streams'

/**
 * Runs the Kafka Streams application `WordCount.java`, writes its input, and checks that each word's committed
 * counts are 1, 2, 3, …
 */
class WordCount implements AsyncDisposable {
  readonly #cluster: ClusterProcesses
  readonly #protocol: GroupProtocol
  readonly #producer: Producer
  readonly #consumer: Consumer
  readonly #counts: Map<string, number> = new Map(WORDS.map((word) => [word, 0]))
  readonly #instances: Map<number, ChildProcess> = new Map()
  #stderr = ''
  /** The number of lines written to the input topic. Each line contains every test word once. */
  lines = 0

  constructor(cluster: ClusterProcesses, protocol: GroupProtocol) {
    const options = clientOptions(cluster.bootstrap)
    this.#cluster = cluster
    this.#protocol = protocol
    this.#producer = new Producer(options)
    this.#consumer = new Consumer({
      ...options,
      offsetReset: 'earliest',
      isolationLevel: 'read_committed',
    })
  }

  /** Starts an instance of the Kafka Streams application. If that instance is already running, kills it first. */
  async start(instance: number): Promise<void> {
    const { bootstrap, folder } = this.#cluster
    if (this.#instances.size === 0) await this.#consumer.assignTopics(['counts'])
    const running = this.#instances.get(instance)
    if (running !== undefined) await endProcess(running, 'SIGKILL')
    const { options } = await ServerClasses.find()
    // Give the JVM a temporary directory that the test removes, because a killed JVM leaves RocksDB's unpacked
    // library there.
    const jvm = [...options, '-Xmx256m', `-Djava.io.tmpdir=${folder}`]
    const argv = [...jvm, source, bootstrap, join(folder, `streams-${instance}`), this.#protocol]
    const kafka = await installKafka()
    const child = spawn(...kafka.java(argv), { stdio: ['pipe', 'ignore', 'pipe'] })
    child.stderr?.setEncoding('utf8').on('data', (text: string) => (this.#stderr += text))
    this.#instances.set(instance, child)
  }

  /**
   * Writes more input, and returns once the application has counted some of it. The rest is then still being processed.
   */
  advance(): Promise<void> {
    return this.#countUpTo(this.lines + 1, LINES_AHEAD)
  }

  /** Waits until the Kafka Streams application has counted the words of all input lines. */
  drain(): Promise<void> {
    return this.#countUpTo(this.lines, 0)
  }

  async [Symbol.asyncDispose](): Promise<void> {
    for (const child of this.#instances.values()) await endProcess(child, 'SIGKILL')
    await Promise.all([this.#producer.close(), this.#consumer.close()])
  }

  async #countUpTo(lines: number, ahead: number): Promise<void> {
    const isCounted = async (): Promise<true | undefined> => {
      for (const { exitCode } of this.#instances.values()) expect(exitCode, this.#stderr).toBeNull()
      for (const { value } of await this.#consumer.poll(20)) {
        const [word = '', count] = Buffer.from(value!).toString().split(' ')
        expect(Number(count), word).toBe(this.#counts.get(word)! + 1)
        this.#counts.set(word, Number(count))
      }
      const counted = Math.min(...this.#counts.values())
      // Write only a few input lines at a time, so that the Kafka Streams application always has a transaction open.
      if (this.lines < counted + ahead) {
        const line = { topic: 'lines', value: WORDS.join(' ') }
        await this.#producer.sendAll([0, 1, 2].map((partition) => ({ ...line, partition })))
        this.lines += 3
      }
      return counted >= lines || undefined
    }
    await eventually(`${lines} lines are counted`, isCounted, WAIT_MS_MAX).catch((error: Error) => {
      throw new Error(`${error.message}\n${this.#stderr.slice(-5000)}`, { cause: error })
    })
  }
}

test.for(['classic', 'streams'] as const)(
  'a Kafka Streams word count with exactly_once_v2 and group.protocol=%s stays exact while brokers are killed',
  { timeout: 900_000 },
  countWordsUnderKills,
)

async function countWordsUnderKills(protocol: GroupProtocol): Promise<void> {
  await using started = new AsyncDisposableStack()
  const cluster = await ClusterProcesses.start([
    'offsets.topic.num.partitions=3',
    'transaction.state.log.num.partitions=3',
    'group.initial.rebalance.delay.ms=0',
    'group.streams.num.standby.replicas=1',
    // The tasks of a killed instance move only when its session expires.
    'group.streams.min.session.timeout.ms=10000',
    'group.streams.session.timeout.ms=10000',
    'group.streams.min.heartbeat.interval.ms=1000',
    'group.streams.heartbeat.interval.ms=1000',
  ])
  started.defer(() => cluster.remove())
  started.defer(() => cluster.stop())
  const admin = new Admin(clientOptions(cluster.bootstrap))
  started.defer(() => admin.close())
  for (const name of ['lines', 'counts'])
    await admin.createTopic({ name, partitions: 3, replicationFactor: 3 })
  const wordCount = started.use(new WordCount(cluster, protocol))
  // The second instance is never killed, so it can take over from its standby tasks.
  if (protocol === 'streams') await wordCount.start(1)

  // Kill every broker in turn, so that the group coordinator, the transaction coordinator and every partition leader
  // fail at least once.
  for (let round = 0; round < 2; round++) {
    await wordCount.start(0)
    if (protocol === 'streams' && round === 0) {
      await wordCount.advance()
      await waitForStandbyTasks(cluster)
    }
    for (const id of cluster.ids) {
      await wordCount.advance()
      await cluster.kill(id)
      await wordCount.advance()
      await cluster.start(id)
      await waitForInSync(admin)
    }
    await wordCount.advance()
  }
  await wordCount.drain()

  const expected = WORDS.flatMap((word) =>
    Array.from({ length: wordCount.lines }, (_, index) => `${word} ${index + 1}`),
  )
  const counts = await readValues(cluster.bootstrap, 'counts', 'read_committed')
  expect(counts.toSorted()).toEqual(expected.toSorted())
  expect(await admin.listGroups()).toMatchObject([{ groupId: GROUP_ID, type: protocol }])
  if (protocol === 'streams') await waitForStandbyTasks(cluster)
}

/** Waits until the streams group is stable with two members, and each of the three counting tasks has a standby. */
function waitForStandbyTasks({ nodes }: ClusterProcesses): Promise<true> {
  const hasStandbyTasks = async (): Promise<true | undefined> => {
    // Only the group's coordinator describes it.
    for (const { port } of nodes) {
      const node = { host: '127.0.0.1', port }
      const response = await sendRequest(node, 'StreamsGroupDescribe', 0, { groupIds: [GROUP_ID] })
      if (response === CLOSED) continue
      const [{ groupState, members }] = response['groups'] as [JsonObject]
      const described = members as { assignment: { standbyTasks: { partitions: number[] }[] } }[]
      const standbys = described
        .flatMap(({ assignment }) => assignment.standbyTasks)
        .flatMap(({ partitions }) => partitions)
      if (groupState === 'Stable' && described.length === 2 && standbys.length === 3) return true
    }
    return undefined
  }
  return eventually('two members have three standby tasks', hasStandbyTasks, WAIT_MS_MAX)
}

function waitForInSync(admin: Admin): Promise<true> {
  const isInSync = async (): Promise<true | undefined> => {
    const partitions = (await admin.listTopics()).flatMap((topic) => topic.partitions)
    return partitions.every(({ inSyncReplicas }) => inSyncReplicas.length === 3) || undefined
  }
  return eventually('all replicas are in sync', isInSync, WAIT_MS_MAX)
}
