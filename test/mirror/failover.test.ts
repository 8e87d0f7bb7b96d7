/** A consumer group fails over and back between two clusters under load, while mirrors and brokers are killed. */
import { setTimeout as sleep } from 'node:timers/promises'
import type { ConsumedRecord } from '@samsa/client'
import { expect, test } from 'vitest'
import { ClusterProcesses } from '../support/cluster-processes.ts'
import { ClusterClient } from './support/cluster-client.ts'
import { spawnMirror } from './support/mirror-process.ts'

const PARTITIONS = [0, 1, 2]
const GROUP = 'billing'
const SLOWLY = { timeout: 180_000, interval: 500 }
const RECORDS_PER_TRANSACTION = 150
/** Paces the load, so that it leaves CPU time for six brokers and two mirrors. */
const TRANSACTION_PAUSE_MS = 100

/** Writes ascending numbers to each partition, and aborts every fifth transaction. Returns how many it committed. */
async function produce(cluster: ClusterClient, signal: AbortSignal): Promise<number> {
  const producer = cluster.producer({ transactionalId: 'load', codec: 'lz4' })
  await producer.initTransactions()
  let count = 0
  for (let round = 1; !signal.aborted; round++) {
    const isAborted = round % 5 === 0
    const records = Array.from({ length: RECORDS_PER_TRANSACTION }, (_, index) => ({
      topic: 'orders',
      partition: index % PARTITIONS.length,
      value: isAborted ? 'aborted' : String(count + index),
    }))
    producer.beginTransaction()
    await producer.sendAll(records)
    await (isAborted ? producer.abortTransaction() : producer.commitTransaction())
    if (!isAborted) count += records.length
    await sleep(TRANSACTION_PAUSE_MS)
  }
  return count
}

/** The numbers that the group has read, by partition. */
type Seen = readonly number[][]

const numberOf = ({ value }: ConsumedRecord): number => Number(Buffer.from(value!))

/** Reads from the group's offsets until `isDone`, and commits. Small polls make it stop inside batches. */
async function consume(
  cluster: ClusterClient,
  topic: string,
  seen: Seen,
  isDone: () => boolean,
): Promise<void> {
  await using consumer = cluster.consumer({ groupId: GROUP, pollRecordsMax: 17 })
  consumer.subscribe([topic])
  while (!isDone())
    for (const record of await consumer.poll(200)) seen[record.partition]!.push(numberOf(record))
  await consumer.commit()
}

/** The numbers that the group would still read in each partition of a cluster, in log order. */
async function unreadNumbers(cluster: ClusterClient, topic: string): Promise<readonly number[][]> {
  const offsets = await cluster.offsetsOf(GROUP, topic)
  const records = await cluster.read(topic)
  return PARTITIONS.map((index) =>
    records
      .filter(({ partition, offset }) => partition === index && offset >= offsets[index]!)
      .map(numberOf),
  )
}

/** The number that the group would read next in each partition of a cluster. */
async function peek(cluster: ClusterClient, topic: string): Promise<readonly number[]> {
  return (await unreadNumbers(cluster, topic)).map(([next = -1]) => next)
}

test.for([
  { mode: 'exactly once', isExactlyOnce: true },
  { mode: 'at least once', isExactlyOnce: false },
])(
  'failover and failback lose nothing: $mode',
  { timeout: 900_000 },
  async ({ isExactlyOnce }, { annotate }) => {
    await using stack = new AsyncDisposableStack()
    const startCluster = async () => {
      const nodes = await ClusterProcesses.start()
      stack.defer(() => nodes.remove())
      stack.defer(() => nodes.stop())
      return { nodes, client: stack.use(new ClusterClient(nodes.bootstrap)) }
    }
    const [east, west] = [await startCluster(), await startCluster()]
    await east.client.admin.createTopic({
      name: 'orders',
      partitions: PARTITIONS.length,
      replicationFactor: 3,
    })
    const perCluster = Object.entries({ east, west }).flatMap(([alias, { nodes }]) => [
      [`${alias}.bootstrap.servers`, nodes.bootstrap],
      [`${alias}.consumer.isolation.level`, 'read_committed'],
      [`${alias}.exactly.once.source.support`, isExactlyOnce ? 'enabled' : 'disabled'],
      [`${alias}.offset.flush.interval.ms`, '2000'],
      [`${alias}.scheduled.rebalance.max.delay.ms`, '1000'],
    ])
    const intervals = ['refresh.topics', 'refresh.groups', 'sync.group.offsets', 'emit.checkpoints']
    const properties: Record<string, string> = {
      clusters: 'east,west',
      'east->west.enabled': 'true',
      'west->east.enabled': 'true',
      'tasks.max': '2',
      'replication.factor': '3',
      'sync.group.offsets.enabled': 'true',
      'dedicated.mode.enable.internal.rest': 'true',
      listeners: 'http://127.0.0.1:0',
      ...Object.fromEntries(perCluster),
      ...Object.fromEntries(intervals.map((of) => [`${of}.interval.seconds`, '1'])),
    }
    const startMirror = async () => stack.use(await spawnMirror(properties))
    const mirrors = [await startMirror(), await startMirror()]
    const load = new AbortController()
    const producing = produce(east.client, load.signal)
    // If the test fails early, closing the client makes the load fail too.
    producing.catch(() => {})

    let killsCount = 0
    const copiedEnd = () =>
      west.client.admin
        .listOffsets([{ topic: 'east.orders', partition: 0, at: 'latest' }])
        .then(([end]) => (end!.ok ? end!.value.offset : 0))
    const awaitProgress = async (): Promise<void> => {
      const before = await copiedEnd()
      await expect.poll(copiedEnd, SLOWLY).toBeGreaterThan(before + RECORDS_PER_TRANSACTION)
    }
    const killEachKind = async (round: number): Promise<void> => {
      await awaitProgress()
      await mirrors[round % 2]!.restart()
      for (const { nodes } of [east, west]) {
        await awaitProgress()
        await nodes.kill(round + 1)
        await nodes.start(round + 1)
      }
      killsCount += 3
    }

    const seen: Seen = PARTITIONS.map(() => [])
    const consumeMore = (cluster: ClusterClient, topic: string): Promise<void> => {
      const counts = seen.map((numbers) => numbers.length)
      return consume(cluster, topic, seen, () =>
        seen.every((numbers, index) => numbers.length > counts[index]! + 500),
      )
    }
    /** Without exactly-once the copy may have repetitions, so the next numbers need only reach `floors`. */
    const awaitOffsets = async (
      cluster: ClusterClient,
      topic: string,
      floors: () => Promise<readonly number[]>,
    ): Promise<void> => {
      const next = seen.map((numbers) => numbers.at(-1)! + PARTITIONS.length)
      const behind = async () => {
        const [numbers, lowest] = [await peek(cluster, topic), await floors()]
        return numbers
          .map((number, partition) => ({ partition, number, floor: lowest[partition]! }))
          .filter(({ number, floor }) => number < floor)
      }
      if (isExactlyOnce) await expect.poll(() => peek(cluster, topic), SLOWLY).toEqual(next)
      else await expect.poll(behind, SLOWLY).toEqual([])
    }
    const pastFirstRecords = async () => PARTITIONS.map((first) => first + 2 * PARTITIONS.length)
    /** A restarted task copies again from its last committed offset, which can be before the group's position. */
    const lowestUnreadOnWest = async () =>
      (await unreadNumbers(west.client, 'east.orders')).map((numbers) =>
        numbers.reduce((lowest, number) => Math.min(lowest, number), Infinity),
      )

    await killEachKind(0)
    await consumeMore(east.client, 'orders')
    await killEachKind(1)
    await awaitOffsets(west.client, 'east.orders', pastFirstRecords)
    await consumeMore(west.client, 'east.orders')
    await killEachKind(2)
    await awaitOffsets(east.client, 'orders', lowestUnreadOnWest)
    load.abort()
    const count = await producing
    const expected = PARTITIONS.map((first) =>
      Array.from(
        { length: count / PARTITIONS.length },
        (_, index) => first + index * PARTITIONS.length,
      ),
    )
    await consume(east.client, 'orders', seen, () =>
      seen.every((numbers, index) => numbers.at(-1) === expected[index]!.at(-1)),
    )
    const withoutRepeats = (numbers: readonly number[]) =>
      isExactlyOnce ? numbers : [...new Set(numbers)]
    expect(seen.map(withoutRepeats)).toEqual(expected)

    const readCopy = async () => {
      const records = await west.client.read('east.orders')
      return PARTITIONS.map((index) =>
        withoutRepeats(records.filter(({ partition }) => partition === index).map(numberOf)),
      )
    }
    await expect
      .poll(async () => (await readCopy()).flat().length, SLOWLY)
      .toBeGreaterThanOrEqual(count)
    expect(await readCopy()).toEqual(expected)
    expect(await east.client.topicNames()).not.toContain('west.east.orders')
    await annotate(
      `${killsCount} kills, ${count} records, ${seen.flat().length - count} read twice`,
    )
  },
)
