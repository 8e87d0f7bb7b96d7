import { cp, mkdir, mkdtemp, readdir, readFile, rename, rm, rmdir } from 'node:fs/promises'
import { tmpdir } from 'node:os'
import { basename, join } from 'node:path'
import { silentLogger } from '@samsa/base'
import { createNodeDoors } from '@samsa/base/node'
import { loneNodeConfig, type RunningNode, startNode, type StaticConfig } from '@samsa/broker'
import { createBatchTools, formatStorage, loadNodeAccelerators } from '@samsa/broker/server'
import {
  ErrorCode,
  incrementalAlterConfigsApi,
  incrementalAlterConfigsRequest,
  incrementalAlterConfigsRequestResource,
  incrementalAlterConfigsRequestResourceConfig,
  metadataApi,
  metadataRequest,
} from '@samsa/protocol'
import { FailingDisk } from '@samsa/testkit/failing-disk'
import { expect, test } from 'vitest'
import { eventually } from '../support/eventually.ts'
import { batch } from '../support/inputs/batches.ts'
import { PlainClient, type TopicName } from '../support/plain-client.ts'
import { describeDirectories, orderInto } from './support/log-directories.ts'

const COPY_RATE = 'replica.alter.log.dirs.io.max.bytes.per.second'
const RECOVERIES = 'num.recovery.threads.per.data.dir'

/** A node with three log directories on a disk that fails where it is told to; it can start again. */
class Node implements AsyncDisposable {
  readonly folder: string
  readonly failing: FailingDisk
  running!: RunningNode
  client!: PlainClient
  #config: StaticConfig

  private constructor(folder: string) {
    this.folder = folder
    this.#config = this.#configOf(['a', 'b', 'c'])
    this.failing = new FailingDisk(createNodeDoors().disk)
  }

  static async start(): Promise<Node> {
    const node = new Node(await mkdtemp(join(tmpdir(), 'samsa-directories-')))
    for (const name of ['a', 'b', 'c']) await mkdir(join(node.folder, name))
    await formatStorage({ config: node.#config })
    await node.start()
    return node
  }

  /** From the next start on; with what the log directories are called in the folder. */
  reconfigure(directories: readonly string[], ...overrides: readonly string[]): void {
    this.#config = this.#configOf(directories, overrides)
  }

  #configOf(directories: readonly string[], overrides: readonly string[] = []): StaticConfig {
    const paths = directories.map((name) => join(this.folder, name))
    const logDir = this.folder
    return loneNodeConfig({ logDir, overrides: [`log.dirs=${paths.join(',')}`, ...overrides] })
  }

  /** As `broker start --format` does first. */
  async formatNew(): Promise<void> {
    await formatStorage({ config: this.#config, ignoreFormatted: true })
  }

  async start(): Promise<void> {
    const doors = createNodeDoors()
    this.running = await startNode({
      config: this.#config,
      doors: { ...doors, disk: this.failing.disk },
      logger: silentLogger,
      tools: createBatchTools(loadNodeAccelerators()),
      closeDoors: () => doors.compute.close(),
    })
    this.client = await PlainClient.open(this.running.addresses.get('PLAINTEXT')!)
  }

  async stop(): Promise<void> {
    this.client.close()
    await this.running.stop()
  }

  /** What a write to each partition is answered. */
  async write(topic: TopicName, ...partitions: readonly number[]): Promise<number[]> {
    const codes: number[] = []
    for (const partition of partitions) {
      const { errorCode } = await this.client.produce(topic, partition, -1, batch())
      codes.push(errorCode)
    }
    return codes
  }

  /** Leader and offline replicas of each partition, as clients are told. */
  async metadata(topic: string): Promise<[leader: number, offline: readonly number[]][]> {
    const topics = [{ name: topic, topicId: null, unknownTaggedFields: null }]
    const answer = await this.client.connection.send(
      metadataApi,
      9,
      metadataRequest({ topics } as never),
    )
    return answer.topics[0]!.partitions.toSorted((a, b) => a.partitionIndex - b.partitionIndex).map(
      ({ leaderId, offlineReplicas }) => [leaderId, offlineReplicas],
    )
  }

  /** Sets a key of the broker while it runs. */
  async configure(name: string, value: string): Promise<void> {
    const configs = [incrementalAlterConfigsRequestResourceConfig({ name, value })]
    const broker = { resourceType: 4, resourceName: '1', configs }
    const resources = [incrementalAlterConfigsRequestResource(broker)]
    const request = incrementalAlterConfigsRequest({ resources })
    const { responses } = await this.client.ask(incrementalAlterConfigsApi, request)
    if (responses[0]?.errorCode !== ErrorCode.NONE) throw new Error(`${name} was refused`)
  }

  /** As a crash ends it. */
  async crash(): Promise<void> {
    this.client.close()
    await this.running.abandon()
  }

  async [Symbol.asyncDispose](): Promise<void> {
    await this.stop()
    await rm(this.folder, { recursive: true, force: true })
  }
}

test('a log directory that fails is lost alone: clients are told, and a restart brings it back', async () => {
  await using node = await Node.start()
  const topic = await node.client.createTopic('t', 3)
  expect(await node.write(topic, 0, 1, 2)).toEqual([0, 0, 0])
  const mend = node.failing.fail(['writev', 'writevNow'], /\/b\//)
  const lost = ErrorCode.KAFKA_STORAGE_ERROR
  expect(await node.write(topic, 0, 1, 2)).toEqual([0, lost, 0])
  const told = [
    [1, []],
    [-1, [1]],
    [1, []],
  ]
  await eventually('the metadata has it', async () => {
    const found = await node.metadata('t')
    return found[1]![0] === -1 || undefined
  })
  expect(await node.metadata('t')).toEqual(told)
  expect(await describeDirectories(node.client)).toEqual({ a: ['t-0'], b: lost, c: ['t-2'] })
  expect(await orderInto(node.client, join(node.folder, 'b'), 't', [0])).toEqual([lost])

  await node.stop()
  await node.start()
  expect(await node.metadata('t')).toEqual(told)
  expect(await node.write(topic, 0, 1, 2)).toEqual([0, lost, 0])

  await node.stop()
  mend()
  await node.start()
  expect((await node.metadata('t')).map(([leader]) => leader)).toEqual([1, 1, 1])
  expect((await node.client.produce(topic, 1, -1, batch())).baseOffset).toBe(1)
  expect((await node.client.produce(topic, 0, -1, batch())).baseOffset).toBe(3)
})

test('partitions of a directory that is not mounted stay offline, and are there when it is back', async () => {
  await using node = await Node.start()
  const topic = await node.client.createTopic('t', 3)
  expect(await node.write(topic, 0, 1, 2)).toEqual([0, 0, 0])
  const [mounted, unmounted] = [join(node.folder, 'b'), join(node.folder, 'unmounted')]
  const isServedWithout = async (): Promise<void> => {
    await node.start()
    expect((await node.metadata('t')).map(([leader]) => leader)).toEqual([1, -1, 1])
    expect(await node.write(topic, 0, 1, 2)).toEqual([0, ErrorCode.KAFKA_STORAGE_ERROR, 0])
    await node.stop()
  }
  await node.stop()
  await rename(mounted, unmounted)
  await isServedWithout()
  await mkdir(mounted)
  await node.formatNew()
  await isServedWithout()
  expect(await readdir(mounted)).toEqual([])
  // Another disk instead, or none: neither is where they were.
  node.reconfigure(['a', 'd', 'c'])
  await node.formatNew()
  await isServedWithout()
  node.reconfigure(['a', 'c'])
  await isServedWithout()

  node.reconfigure(['a', 'b', 'c', 'd'])
  await rmdir(mounted)
  await rename(unmounted, mounted)
  await node.start()
  const ends = await Promise.all([0, 1, 2].map((it) => node.client.produce(topic, it, -1, batch())))
  expect(ends.map(({ baseOffset }) => baseOffset)).toEqual([5, 1, 5])
})

test('partitions of a directory that is given up begin anew', async () => {
  await using node = await Node.start()
  const topic = await node.client.createTopic('t', 3)
  expect(await node.write(topic, 0, 1, 2)).toEqual([0, 0, 0])
  await node.stop()
  const meta = await readFile(join(node.folder, 'b', 'meta.properties'), 'utf8')
  const [, id] = /^directory.id=(.*)$/m.exec(meta)!
  await rm(join(node.folder, 'b'), { recursive: true })
  node.reconfigure(['a', 'c'], `samsa.lost.log.dirs=${id}`)
  await node.start()
  await eventually('it is led again', async () => {
    const found = await node.metadata('t')
    return found.every(([leader]) => leader === 1) || undefined
  })
  expect((await node.client.produce(topic, 1, -1, batch())).baseOffset).toBe(0)
})

test('a new directory in front of the old ones starts no empty cluster', async () => {
  await using node = await Node.start()
  const topic = await node.client.createTopic('t', 3)
  expect(await node.write(topic, 0, 1, 2)).toEqual([0, 0, 0])
  await node.stop()
  const before = await readdir(node.folder, { recursive: true })
  node.reconfigure(['new', 'a', 'b', 'c'])
  const refusal = { code: 'METADATA_PLACE', metadataLogDirs: [join(node.folder, 'a')] }
  await expect(node.formatNew()).rejects.toMatchObject(refusal)
  await expect(node.start()).rejects.toMatchObject(refusal)
  expect(await readdir(node.folder, { recursive: true })).toEqual(before)
  node.reconfigure(['new', 'a', 'b', 'c'], `metadata.log.dir=${join(node.folder, 'a')}`)
  await node.formatNew()
  await node.start()
  expect((await node.client.produce(topic, 0, -1, batch())).baseOffset).toBe(1)
})

test('the metadata log may be moved to another log directory, and to a disk of its own', async () => {
  await using node = await Node.start()
  const topic = await node.client.createTopic('t', 3)
  expect(await node.write(topic, 0, 1, 2)).toEqual([0, 0, 0])
  const log = '__cluster_metadata-0'
  await node.stop()
  await rename(join(node.folder, 'a', log), join(node.folder, 'b', log))
  node.reconfigure(['a', 'b', 'c'], `metadata.log.dir=${join(node.folder, 'b')}`)
  await node.start()
  expect(await node.write(topic, 0, 1, 2)).toEqual([0, 0, 0])
  await node.stop()

  await mkdir(join(node.folder, 'own'))
  await rename(join(node.folder, 'b', log), join(node.folder, 'own', log))
  node.reconfigure(['a', 'b', 'c'], `metadata.log.dir=${join(node.folder, 'own')}`)
  await node.formatNew()
  await node.start()
  await node.stop()
  await node.start()
  const ends = await Promise.all([0, 1, 2].map((it) => node.client.produce(topic, it, -1, batch())))
  expect(ends.map(({ baseOffset }) => baseOffset)).toEqual([2, 2, 2])
})

test('a partition with two logs has no leader before one of them is chosen', async () => {
  await using node = await Node.start()
  const topic = await node.client.createTopic('t', 1)
  const [first, second] = [join(node.folder, 'a', 't-0'), join(node.folder, 'b', 't-0')]
  expect(await node.write(topic, 0, 0)).toEqual([0, 0])
  await node.stop()
  await cp(first, second, { recursive: true })
  await node.start()
  expect(await node.write(topic, 0)).toEqual([0])
  await node.stop()
  // The metadata names the first directory, which gets the older copy.
  const [stray] = (await readdir(join(node.folder, 'b'))).filter((name) => name.endsWith('-stray'))
  await rename(first, second)
  await rename(join(node.folder, 'b', stray!), first)
  await node.start()
  await eventually('it is offline', async () => {
    const [[leader]] = (await node.metadata('t')) as [[number, unknown]]
    return leader === -1 || undefined
  })
  await node.stop()
  await rm(first, { recursive: true })
  await node.start()
  await eventually('it is led', async () => (await node.write(topic, 0))[0] === 0 || undefined)
  expect((await node.client.produce(topic, 0, -1, batch())).baseOffset).toBe(4)
})

test('a folder whose name Apache Kafka has misread is found by the name that was meant', async () => {
  await using node = await Node.start()
  const topic = await node.client.createTopic('t', 1)
  expect(await node.write(topic, 0)).toEqual([0])
  await node.stop()
  // The bytes of the UTF-8 file, taken for ISO 8859-1.
  const misread = join(node.folder, 'gr\u00c3\u00b6\u00c3\u009fe')
  await rename(join(node.folder, 'a'), misread)
  node.reconfigure(['größe', 'b', 'c'], `cordoned.log.dirs=${join(node.folder, 'größe')}`)
  await node.formatNew()
  await node.start()
  expect((await node.client.produce(topic, 0, -1, batch())).baseOffset).toBe(1)
  expect(await describeDirectories(node.client)).toMatchObject({ [basename(misread)]: ['t-0'] })
  await node.client.createTopic('later', 3)
  expect(await describeDirectories(node.client)).toMatchObject({ [basename(misread)]: ['t-0'] })
  expect(await readdir(node.folder)).not.toContain('größe')
})

test('a node without its metadata directory stops, and says why', async () => {
  await using node = await Node.start()
  const topic = await node.client.createTopic('t', 3)
  node.failing.fail(['writev', 'writevNow'], /\/a\/t-0\//)
  expect(await node.write(topic, 0)).toEqual([ErrorCode.KAFKA_STORAGE_ERROR])
  const error = await node.running.failed
  expect(error).toMatchObject({ code: 'LOG_DIRECTORIES_LOST' })
  expect(error.message).toMatch(
    /\/a, which holds the metadata log, is lost: t-0 is offline: append/,
  )
})

test(`a partition is moved as fast as ${COPY_RATE} allows at the time, and a crash does not end that`, async () => {
  await using node = await Node.start()
  await node.configure(COPY_RATE, '1')
  const topic = await node.client.createTopic('t', 1)
  // Each is copied by itself.
  const large = batch({}, ['x'.repeat(700_000)])
  for (let count = 0; count < 3; count++) await node.client.produce(topic, 0, -1, large)
  const [first, second] = [join(node.folder, 'a'), join(node.folder, 'b')]
  expect(await orderInto(node.client, second, 't', [0])).toEqual([0])
  expect(await describeDirectories(node.client)).toEqual({ a: ['t-0'], b: ['t-0*'], c: [] })
  expect(await orderInto(node.client, first, 't', [0])).toEqual([0])
  expect(await describeDirectories(node.client)).toEqual({ a: ['t-0'], b: [], c: [] })
  expect(await orderInto(node.client, second, 't', [0])).toEqual([0])
  await node.crash()
  await node.start()
  expect(await describeDirectories(node.client)).toEqual({ a: ['t-0'], b: ['t-0*'], c: [] })

  await node.configure(COPY_RATE, '1000000000')
  await eventually('it has moved', async () => {
    const { a } = await describeDirectories(node.client)
    return (a as readonly string[]).length === 0 || undefined
  })
  expect(await describeDirectories(node.client)).toEqual({ a: [], b: ['t-0'], c: [] })
  expect((await node.client.produce(topic, 0, -1, batch())).baseOffset).toBe(3)
  // The metadata knows where it lies now: the loss of the old directory does not touch it.
  node.failing.fail(['writev', 'writevNow'], /\/b\/t-0/)
  expect(await node.write(topic, 0)).toEqual([ErrorCode.KAFKA_STORAGE_ERROR])
  await eventually('its replica is offline', async () => {
    const [[leader]] = (await node.metadata('t')) as [[number, unknown]]
    return leader === -1 || undefined
  })
})

test(`after a crash as many logs of a directory are read at a time as ${RECOVERIES} says`, async () => {
  await using node = await Node.start()
  const topic = await node.client.createTopic('t', 12)
  const large = batch({}, ['x'.repeat(100_000)])
  for (let partition = 0; partition < 12; partition++) {
    await node.client.produce(topic, partition, -1, large)
  }
  for (const bound of [2, 3]) {
    await node.configure(RECOVERIES, String(bound))
    await node.crash()
    const reads = node.failing.hold(['read'], /\/t-\d+\/.*\.log$/)
    const starting = node.start()
    await eventually('logs are read', () => reads.paths.size >= 3 * bound || undefined)
    for (let turn = 0; turn < 100; turn++) await new Promise((resolve) => setImmediate(resolve))
    expect(reads.paths.size).toBe(3 * bound)
    reads.release()
    await starting
  }
})
