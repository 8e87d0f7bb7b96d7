import { setTimeout as delay } from 'node:timers/promises'
import { type Admin, valueOf } from '@samsa/client'
import { eventually } from '@samsa/test/eventually'
import { openAdmin, range, waitUntil } from '../kafka/clients.ts'
import { type FilledTopic, fillTopic, measureReading, readSlice } from '../kafka/filled-topic.ts'
import { buildShapeBatch } from '../kafka/payload.ts'
import { measureDirectory } from '../kafka/retention.ts'
import { locateTopic, runShape } from '../kafka/run-shape.ts'
import { PRODUCE_SHAPE, type WorkloadShape } from '../kafka/shapes.ts'
import {
  createTopic,
  flushDisk,
  listPartitions,
  openTopic,
  readEndOffsets,
  reassign,
  setConfigs,
  whenDeleted,
} from '../kafka/topics.ts'
import { checkFreeSpace, DISK_BYTES_PER_SECOND } from '../loads/kafka-load.ts'
import { openSourceTopic, SOURCE_ID, type SourceTopic } from '../loads/reassignment.ts'
import { staggerSegments } from '../loads/sustained-load.ts'
import {
  forEachSide,
  measure,
  measureOwn,
  session,
  type Side,
  startSides,
} from '../runner/measure.ts'
import { defineOptions } from '../runner/options.ts'
import { residentMegabytesOf, startMeter, watchPeaks } from '../runner/process-stats.ts'
import type { Figures, Result, Target, Targets } from '../runner/results.ts'
import { type Benchmark, isChosen, type Parts, runParts } from '../runner/run.ts'
import { createDirectory, withScope } from '../runner/scope.ts'
import { sum } from '../runner/statistics.ts'
import { tabulateForManual } from '../runner/tables.ts'
import { APACHE, type Broker, SAMSA, startApache, startCluster } from '../sides/brokers.ts'
import {
  beforeOptions,
  earlierProgram,
  samsaOptions,
  samsaProgram,
  type SamsaProgram,
} from '../sides/samsa-program.ts'
import {
  openStore,
  prepareStoreNode,
  requestS3,
  type S3Peer,
  type Store,
  STORE_NAMES,
  type StoreNode,
  TIERING_SOON,
  uploadAtFixedRate,
} from '../sides/stores.ts'

const PLAIN = 'without tiering'
/** Ends the name of a side without tiering, beside which curl uploads as much: the S3 server's share of the delays. */
const BY_CURL = ' loaded by curl'
/** Ends the name of a side that runs the build of `--before`. */
const EARLIER = ' before'
const TIMING = { leadInSeconds: 1 }
/** Reading the metrics costs the broker CPU time, so it is done seldom. */
const COPY_POLL = { intervalMs: 300, countMax: 10 }
/** Nothing expires while producing, and frequent checks of local retention would count as a cost of copying. */
const DEFAULT_RETENTION_CHECK = 'log.retention.check.interval.ms=300000'
const COPIED_METRIC = 'kafka_server_brokertopicmetrics_remotecopybytes_total'
const REMOTE = { topic: 'remote', segmentsPerPartition: 8 }
/** The default of `samsa.remote.read.memory.bytes.max`. */
const BUDGET_MEGABYTES = Math.round(2 ** 28 / 1e6)
const MEMORY_SAMPLE_MS = 100
/** Each partition keeps one or two segments locally, as one with a day of local and two months of total retention. */
const JOIN = { partitions: 4, segmentsPerPartition: 50 }

const options = defineOptions({
  store: ['', 'measure only this store', STORE_NAMES],
  rate: [40, 'MB/s of the load for copy'],
  segmentMib: [16, 'segment size for produce and copy'],
  rollTogether: [false, 'let all partitions roll at once, instead of one after the other'],
  readGigabytes: [1, "remote data for readers and consume; it must exceed the broker's cache", 0.2],
  partitions: [1, 'partitions of that data'],
  readers: [100, 'number of readers'],
  gigabytes: [20, 'size of the topic for join, which needs twice as much free disk space', 0.2],
})

interface ProducerNode extends StoreNode {
  readonly isTiered: boolean
  readonly curlsTo?: S3Peer | undefined
}

interface RemoteNode extends StoreNode, Store {
  readonly name: string
  readonly filled: FilledTopic
}

const producerParts: Parts<void> = {
  produce: () => compareStores('Produce at saturation', PRODUCE_SHAPE, '≤ 1.3×'),
  async copy() {
    const result = await compareStores(
      `Produce at ${options.rate} MB/s`,
      { ...PRODUCE_SHAPE, connections: 1, megabytesPerSecond: options.rate },
      '≤ 1.5×',
    )
    // Both sides take the same load, so the difference of their CPU times is the cost of all that tiering does.
    for (const [side, { rounds }] of Object.entries(result.sides))
      for (const [at, round] of rounds.entries())
        rounds[at] = {
          ...round,
          'CPU s per GB copied':
            (round['CPU s']! -
              (result.sides[plainSideOf(side)]?.rounds[at]!['CPU s'] ?? Number.NaN)) /
            round['GB copied']!,
        }
    session.results.add(result)
  },
}

const readerParts: Parts<RemoteNode> = { readers: measureReaders, consume: measureConsumer }

export const benchmark: Benchmark = {
  about: `Measures tiered storage with a folder and with local S3 servers, which share the cores and the disk. Needs curl.
The store S3 is SeaweedFS, to which Samsa must send MD5. MinIO takes CRC-32, as Amazon S3 does.
  produce    the highest throughput while segments are uploaded, against a node without tiered storage
  copy       produce latency at a fixed rate against such a node, and the CPU time of copying; a round takes twice --seconds
             For an S3 server, one more side has no tiering while curl uploads at the same rate.
  readers    many consumers of different remote records, and the broker's memory
  consume    one consumer of remote records, against curl for S3 and against Apache Kafka for a folder, for half of --seconds
  join       time until an empty broker is in the ISR, against the same topic before it was tiered to a folder
Only produce and copy measure the build of --before.`,
  options: [options, beforeOptions, samsaOptions],
  plan: { rounds: 3, seconds: 4, warmSeconds: 3, warmSecondsMax: 24 },
  parts: [...Object.keys({ ...producerParts, ...readerParts }), 'join'],
  async run() {
    if (isChosen('join')) checkFreeSpace(2.1e9 * options.gigabytes, '--gigabytes')
    await runParts(producerParts, undefined)
    if (isChosen(...Object.keys(readerParts)))
      await forEachSide(onEachStore(startRemoteNode), (node) => runParts(readerParts, node))
    await runParts({ join: measureJoin }, undefined)
  },
  record: (results) => ({ tiered: tabulateForManual(results, 'With tiered storage', 'Baseline') }),
}

function onEachStore<Started>(
  start: (store: Store) => Promise<Started>,
): Record<string, () => Promise<Started>> {
  const names = STORE_NAMES.filter((name) => [name, ''].includes(options.store))
  return Object.fromEntries(names.map((name) => [name, async () => start(await openStore(name))]))
}

async function startProducerNodes(isFixed: boolean): Promise<(ProducerNode & Side)[]> {
  const builds = [{ suffix: '', program: await samsaProgram() }]
  const earlier = await earlierProgram()
  if (earlier !== undefined) builds.push({ suffix: EARLIER, program: earlier })
  const start = async (store?: Store, program?: SamsaProgram): Promise<ProducerNode> => ({
    ...(await (
      await prepareStoreNode(store, [DEFAULT_RETENTION_CHECK], program)
    )()),
    isTiered: store !== undefined,
  })
  const starts: Record<string, () => Promise<ProducerNode>> = {}
  for (const [name, open] of Object.entries(onEachStore(async (store) => store))) {
    for (const { suffix, program } of builds)
      starts[name + suffix] = async () => start(await open(), program)
    if (isFixed && name !== 'folder')
      starts[name + BY_CURL] = async () => ({ ...(await start()), curlsTo: (await open()).s3 })
  }
  for (const { suffix, program } of builds) starts[PLAIN + suffix] = () => start(undefined, program)
  return startSides(starts)
}

function plainSideOf(side: string): string {
  return side.endsWith(EARLIER) ? PLAIN + EARLIER : PLAIN
}

async function compareStores(
  name: string,
  shape: WorkloadShape,
  p99Target: Target,
): Promise<Result> {
  const { seconds, warmSeconds } = session.plan
  checkFreeSpace(2 * (seconds + TIMING.leadInSeconds) * DISK_BYTES_PER_SECOND, '--seconds')
  const isFixed = shape.megabytesPerSecond !== undefined
  // A round without uploads says nothing about the other targets.
  const targets: Targets = {
    'closed segments copied by the end, %': '≥ 1',
    'MB/s': '≥ 0.85×',
    'p99 ms': p99Target,
    'CPU s per GB copied': '≤ 3',
  }
  return measure({
    name,
    label: `${name}, {side}: {figure}`,
    sides: await startProducerNodes(isFixed),
    plan: { warmSeconds: 0, warmRounds: warmSeconds > 0 ? 1 : 0 },
    async load(node) {
      if (node.isTiered) await withScope(() => awaitFirstCopy(node))
      return (_, isWarmUp) =>
        isWarmUp || !isFixed
          ? produce(node, PRODUCE_SHAPE, seconds)
          : produce(node, shape, 2 * seconds)
    },
    // The manual takes the first row of a name, so each store's comparison with the plain node comes first.
    comparisons: STORE_NAMES.flatMap((store) => [
      { side: store, base: PLAIN, targets },
      { side: store + BY_CURL, base: PLAIN },
      { side: store + EARLIER, base: PLAIN + EARLIER },
      { side: store, base: store + BY_CURL },
      { side: store, base: store + EARLIER },
    ]),
  })
}

/** A new node copies nothing in its first seconds, so the first side would otherwise be warmed up without uploads. */
async function awaitFirstCopy(node: ProducerNode): Promise<void> {
  const { name } = await openTopic(node, 1, {
    'segment.bytes': String(2 ** 20),
    'remote.storage.enable': 'true',
  })
  await fillTopic(node.address, name, { ...PRODUCE_SHAPE, partitions: 1 }, { batchesEach: 100 })
  await waitUntil('the node copies segments', async () => (await readCopiedBytes(node, name)) > 0)
}

async function readCopiedBytes(node: StoreNode, topic: string): Promise<number> {
  return (await node.readMetrics()).get(`${COPIED_METRIC}{topic="${topic}"}`) ?? 0
}

/** Each round has a new topic, whose deletion ends the uploads before the next side is measured. */
async function produce(
  node: ProducerNode,
  shape: WorkloadShape,
  seconds: number,
): Promise<Figures> {
  const [{ isTiered, curlsTo }, segmentBytes] = [node, options.segmentMib * 2 ** 20]
  const { name } = await openTopic(node, shape.partitions, {
    'segment.bytes': String(segmentBytes),
    'remote.storage.enable': String(isTiered),
  })
  if (!options.rollTogether) await staggerSegments(node, name, segmentBytes).then(flushDisk)
  const target = await locateTopic(node, name)
  const read = startMeter(node.pids)
  const rate = shape.megabytesPerSecond
  const [figures] = await Promise.all([
    runShape(shape, target, { ...TIMING, seconds }),
    curlsTo && rate && uploadAtFixedRate(curlsTo, rate, TIMING.leadInSeconds + seconds),
  ])
  let copiedBytes = await readCopiedBytes(node, name)
  const batchBytes = buildShapeBatch(shape, 0).length
  const batches = (await readEndOffsets(target.admin!, [name], shape.partitions)).map(
    (end) => end / shape.recordsPerBatch - 1,
  )
  const closedBytes =
    batchBytes *
    sum(batches.map((count) => count - (count % Math.floor(segmentBytes / batchBytes))))
  const copiedPercent = (100 * copiedBytes) / closedBytes
  // At a fixed rate, the CPU time also includes the copies that were running at the end.
  const pollsMax = isTiered && rate !== undefined ? COPY_POLL.countMax : 0
  for (let polls = 0; polls < pollsMax && copiedBytes < closedBytes; polls++)
    copiedBytes = await delay(COPY_POLL.intervalMs).then(() => readCopiedBytes(node, name))
  return {
    ...figures,
    'closed segments copied by the end, %': copiedPercent,
    'GB copied': copiedBytes / 1e9,
    'CPU s': read().cpuSeconds,
  }
}

/** The node is restarted, so that it holds no memory from filling the topic. */
async function startRemoteNode(store: Store): Promise<Omit<RemoteNode, 'name'>> {
  const start = await prepareStoreNode(store)
  const filled = await withScope(async () => createRemoteTopic(await start()))
  const node = await start()
  await eventually('the broker has loaded the remote metadata', () =>
    readSlice(filled, { partitions: [0], end: 1 }).catch(() => undefined),
  )
  return { ...node, ...store, filled }
}

/** Returns the batches that are only in the store. */
async function createRemoteTopic(broker: Broker): Promise<FilledTopic> {
  const shape = { ...PRODUCE_SHAPE, partitions: options.partitions }
  const batchBytes = buildShapeBatch(shape, 0).length
  const segmentBatches = Math.ceil(
    Math.max(
      (options.readGigabytes * 1e9) / shape.partitions / REMOTE.segmentsPerPartition,
      2 ** 20,
    ) / batchBytes,
  )
  const batchesEach = REMOTE.segmentsPerPartition * segmentBatches
  await createTopic(
    broker,
    shape.partitions,
    {
      'remote.storage.enable': 'true',
      'segment.bytes': String(segmentBatches * batchBytes),
      'local.retention.bytes': '1',
    },
    REMOTE.topic,
  )
  // One more batch closes the last segment.
  const filled = await fillTopic(broker.address, REMOTE.topic, shape, {
    batchesEach: batchesEach + 1,
  })
  await waitForLocalStart(
    openAdmin(broker.bootstrap),
    listPartitions([REMOTE.topic], shape.partitions),
    batchesEach * shape.recordsPerBatch,
  )
  await flushDisk()
  return { ...filled, batchesEach }
}

/** Waits until no partition has an offset below `offset` on its leader's disk. */
function waitForLocalStart(
  admin: Admin,
  partitions: SourceTopic['partitions'],
  offset: number,
): Promise<void> {
  const queries = partitions.map((one) => ({ ...one, at: 'earliestLocal' as const }))
  return waitUntil('the old segments are only in the store', async () =>
    (await admin.listOffsets(queries)).every((one) => valueOf(one).offset >= offset),
  )
}

/** Measures whether many consumers of different remote records all get their turn, and the broker's memory. */
function measureReaders(node: RemoteNode): Promise<unknown> {
  const { filled, pid } = node
  const idleMegabytes = residentMegabytesOf(pid)
  const startOf = (reader: number): number =>
    Math.floor((reader * filled.batchesEach) / options.readers)
  const readDownloaded = async (): Promise<number> =>
    (await node.readMetrics()).get('samsa_remote_downloaded_bytes_total')!
  const readMemory = async (): Promise<Figures> => {
    const metrics = await node.readMetrics()
    return {
      'peak of cache and buffers, MB':
        (metrics.get('samsa_remote_cache_bytes')! + metrics.get('samsa_remote_buffer_bytes')!) /
        1e6,
      'peak RSS MB': residentMegabytesOf(pid),
    }
  }
  const run = async (): Promise<Figures> => {
    const downloadedBefore = await readDownloaded()
    const read = startMeter([pid])
    const reading = Promise.all(
      range(options.readers).map((reader) =>
        readSlice(filled, { first: startOf(reader), end: startOf(reader + 1) }),
      ),
    )
    const peaks = await watchPeaks(reading, MEMORY_SAMPLE_MS, readMemory)
    const [{ cpuSeconds, seconds }, slices] = [read(), await reading]
    const bytes = sum(slices.map((slice) => slice.bytes))
    return {
      'MB/s': bytes / 1e6 / seconds,
      "broker's CPU ms/GB": (1e12 * cpuSeconds) / bytes,
      'longest wait for records, ms': Math.max(...slices.map(({ longestWaitMs }) => longestWaitMs)),
      'bytes downloaded per byte read': ((await readDownloaded()) - downloadedBefore) / bytes,
      ...peaks,
      'idle RSS MB': idleMegabytes,
    }
  }
  return measureOwn(`${options.readers} readers, ${node.name}`, run, {
    plan: { warmSeconds: 0 },
    targets: { 'peak of cache and buffers, MB': `≤ ${BUDGET_MEGABYTES}` },
  })
}

async function measureConsumer({ filled, name, pids, s3 }: RemoteNode): Promise<void> {
  type Reader = Omit<Side, 'name'> & { readonly read: () => Promise<{ readonly bytes: number }> }
  const startApacheReader = async (): Promise<Reader> => {
    const apache = await startApache({ tier: createDirectory(), settings: TIERING_SOON })
    const topic = await createRemoteTopic(apache)
    return { pids: apache.pids, read: () => readSlice(topic) }
  }
  // It downloads the segments whole, one after the other on one connection, and discards them.
  const startCurl = async (): Promise<Reader> => {
    const keys = (await requestS3(s3!, ['?list-type=2'])).match(/(?<=<Key>)[^<]+\.log(?=<)/g) ?? []
    const flags = ['--write-out', '%{size_download} ', ...keys.flatMap(() => ['-o', '/dev/null'])]
    return {
      plan: { warmSeconds: 0, warmRounds: 1 },
      read: async () => ({
        bytes: sum((await requestS3(s3!, keys, flags)).split(' ').map(Number)),
      }),
    }
  }
  await measure({
    name: `One consumer, ${name}, against ${s3 ? 'curl' : APACHE}`,
    sides: [
      { name: SAMSA, pids, read: () => readSlice(filled) },
      ...(await startSides(s3 ? { curl: startCurl } : { [APACHE]: startApacheReader })),
    ],
    plan: { seconds: session.plan.seconds / 2 },
    load: (side) => (seconds) => measureReading(side.read, seconds, side.pids),
    targets: { 'MB/s': s3 ? '≥ 0.7×' : '≥ 1×' },
  })
}

/** The same topic is joined before and after it is tiered. */
async function measureJoin(): Promise<void> {
  const bytes = options.gigabytes * 1e9
  const segmentBytes = Math.ceil(
    Math.max(bytes / JOIN.partitions / JOIN.segmentsPerPartition, 2 ** 20),
  )
  const cluster = await startCluster(await samsaProgram(), await openStore('folder'))
  const topic = await openSourceTopic(cluster, JOIN.partitions, bytes, {
    'segment.bytes': String(segmentBytes),
  })
  const name = `An empty broker joins the ISR of ${options.gigabytes} GB`
  const measureSide = (side: string, id: number) =>
    measure({
      name,
      label: `${name}: {figure}`,
      sides: [{ name: side }],
      plan: { warmSeconds: 0 },
      load: () => () => joinAndLeave(topic, id, cluster.directories[id - 1]!),
      comparisons: [{ side: 'folder', base: PLAIN, targets: { s: '≤ 0.1×' } }],
    })
  await measureSide(PLAIN, 1)
  await setConfigs(topic.admin, {
    type: 'topic',
    name: topic.name,
    set: { 'remote.storage.enable': 'true', 'local.retention.bytes': String(segmentBytes) },
  })
  const localShare = (2 * segmentBytes * JOIN.partitions) / topic.bytes
  await waitForLocalStart(
    topic.admin,
    topic.partitions,
    Math.floor((await topic.admin.endOffset(topic.partitions[0]!)) * (1 - localShare)),
  )
  await measureSide('folder', 2)
}

/** Adds a replica of every partition on this broker, and removes it again to free the disk. */
async function joinAndLeave(
  { admin, name, partitions }: SourceTopic,
  id: number,
  directory: string,
): Promise<Figures> {
  await flushDisk()
  const bytesBefore = await measureDirectory(directory)
  const seconds = await reassign(admin, partitions, () => [SOURCE_ID, id])
  const copiedBytes = (await measureDirectory(directory)) - bytesBefore
  await reassign(admin, partitions, () => [SOURCE_ID])
  await whenDeleted(directory, name)
  return { s: seconds, 'MB copied': copiedBytes / 1e6 }
}
