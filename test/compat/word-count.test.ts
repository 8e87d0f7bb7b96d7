import { type ChildProcess, spawn } from 'node:child_process'
import { join } from 'node:path'
import { fileURLToPath } from 'node:url'
import { Admin, Consumer, Producer } from '@samsa/client'
import { expect, test } from 'vitest'
import { installKafka } from '../peers/kafka.ts'
import { ClusterProcesses } from '../support/cluster-processes.ts'
import { endProcess } from '../support/end-process.ts'
import { eventually } from '../support/eventually.ts'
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

/**
 * Runs the Kafka Streams application `WordCount.java`, writes its input, and checks that each word's committed
 * counts are 1, 2, 3, …
 */
class WordCount implements AsyncDisposable {
  readonly #cluster: ClusterProcesses
  readonly #producer: Producer
  readonly #consumer: Consumer
  readonly #counts: Map<string, number> = new Map(WORDS.map((word) => [word, 0]))
  #child: ChildProcess | undefined
  #stderr = ''
  /** The number of lines written to the input topic. Each line contains every test word once. */
  lines = 0

  constructor(cluster: ClusterProcesses) {
    const options = clientOptions(cluster.bootstrap)
    this.#cluster = cluster
    this.#producer = new Producer(options)
    this.#consumer = new Consumer({
      ...options,
      offsetReset: 'earliest',
      isolationLevel: 'read_committed',
    })
  }

  /** Starts the Kafka Streams application. If it is already running, kills it first. */
  async start(): Promise<void> {
    const { bootstrap, folder } = this.#cluster
    if (this.#child === undefined) await this.#consumer.assignTopics(['counts'])
    else await endProcess(this.#child, 'SIGKILL')
    const { options } = await ServerClasses.find()
    // Give the JVM a temporary directory that the test removes, because a killed JVM leaves RocksDB's unpacked
    // library there.
    const jvm = [...options, '-Xmx256m', `-Djava.io.tmpdir=${folder}`]
    const argv = [...jvm, source, bootstrap, join(folder, 'streams')]
    const kafka = await installKafka()
    this.#child = spawn(...kafka.java(argv), { stdio: ['pipe', 'ignore', 'pipe'] })
    this.#child.stderr?.setEncoding('utf8').on('data', (text: string) => (this.#stderr += text))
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
    if (this.#child !== undefined) await endProcess(this.#child, 'SIGKILL')
    await Promise.all([this.#producer.close(), this.#consumer.close()])
  }

  async #countUpTo(lines: number, ahead: number): Promise<void> {
    const isCounted = async (): Promise<true | undefined> => {
      expect(this.#child?.exitCode, this.#stderr).toBeNull()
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

test('a Kafka Streams word count with exactly_once_v2 stays exact while brokers are killed', async () => {
  await using started = new AsyncDisposableStack()
  const cluster = await ClusterProcesses.start([
    'offsets.topic.num.partitions=3',
    'transaction.state.log.num.partitions=3',
    'group.initial.rebalance.delay.ms=0',
  ])
  started.defer(() => cluster.remove())
  started.defer(() => cluster.stop())
  const admin = new Admin(clientOptions(cluster.bootstrap))
  started.defer(() => admin.close())
  for (const name of ['lines', 'counts'])
    await admin.createTopic({ name, partitions: 3, replicationFactor: 3 })
  const wordCount = started.use(new WordCount(cluster))

  // Kill every broker in turn, so that the group coordinator, the transaction coordinator and every partition leader
  // fail at least once.
  for (let round = 0; round < 2; round++) {
    await wordCount.start()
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
})

function waitForInSync(admin: Admin): Promise<true> {
  const isInSync = async (): Promise<true | undefined> => {
    const partitions = (await admin.listTopics()).flatMap((topic) => topic.partitions)
    return partitions.every(({ inSyncReplicas }) => inSyncReplicas.length === 3) || undefined
  }
  return eventually('all replicas are in sync', isInSync, WAIT_MS_MAX)
}
