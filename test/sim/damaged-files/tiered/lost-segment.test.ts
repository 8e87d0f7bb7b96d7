import { Producer } from '@samsa/client'
import {
  buildBatch,
  errorName,
  produceApi,
  produceRequest,
  produceRequestTopic,
  produceRequestTopicPartition,
} from '@samsa/protocol'
import { expect, test } from 'vitest'
import { simulatedTools } from '../../support/simulated-node.ts'
import {
  inTieredCluster,
  labels,
  range,
  TIERED,
  type TieredCluster,
} from '../../tiered/tiered-cluster.ts'

const thorough = { tags: 'thorough' }
const SEGMENT = /t-0\/0*4\.log/
const SNAPSHOTS = /t-0\/.*snapshot/
const SYNC_EVIDENCE = /t-0\/segment-manifest|(recovery-point|replication)-offset-checkpoint/

/** Creates a topic that keeps its local segments, and fills the first one. */
async function createTopic(cluster: TieredCluster, isCopied = true): Promise<void> {
  const configs = { 'local.retention.bytes': '-2', 'remote.log.copy.disable': String(!isCopied) }
  await cluster.createTopic('t', [[2]], { ...TIERED, ...configs })
  await cluster.produce('t', range(0, 4))
}

async function crashAndLose(cluster: TieredCluster, ...patterns: RegExp[]): Promise<void> {
  const host = cluster.simulation.host('b2')
  host.kill('process')
  const { disk } = host.restart()
  for (const path of host.volume.filePaths())
    if (patterns.some((it) => it.test(path))) await disk.unlink(path)
  await cluster.boot('b2')
}

/** Writes a transaction from offset 4 to its abort marker at 10. */
async function abortAcrossSegments(cluster: TieredCluster): Promise<void> {
  const producer = new Producer({ ...cluster.client, transactionalId: 'a' })
  await producer.initTransactions()
  producer.beginTransaction()
  await cluster.produce('t', ['aborted'], { producer })
  await cluster.produce('t', range(5, 10))
  await producer.abortTransaction()
  await producer.close()
}

const untilReported = (cluster: TieredCluster, text: string): Promise<void> =>
  cluster.until(`"${text}" is reported`, async () =>
    (await cluster.describe(2, 't')).problems.join().includes(text),
  )

const lowerRetention = (cluster: TieredCluster): Promise<string> =>
  cluster.configure({ type: 'topic', name: 't', set: { 'local.retention.bytes': '1' } })

/** Sends the first batch of producer 77, and returns its offset or the error's name. */
async function send(cluster: TieredCluster, host = 'b2'): Promise<number | string> {
  const { topicId } = await cluster.admin.describeTopic('t')
  const value = Buffer.from('4'.padEnd(200))
  const batch = buildBatch(
    simulatedTools(),
    { producerId: 77, producerEpoch: 0, baseSequence: 0 },
    [{ key: null, value, timestamp: cluster.client.clock.wallMs() }],
  )
  const records = { pieces: [batch], sizeBytes: batch.length }
  const partitionData = [produceRequestTopicPartition({ records })]
  const topicData = [produceRequestTopic({ topicId, partitionData })]
  const request = produceRequest({ acks: -1, timeoutMs: 1000, topicData })
  const { responses } = await cluster.send(host, produceApi, request)
  const { baseOffset, errorCode } = responses[0]!.partitionResponses[0]!
  return errorCode === 0 ? baseOffset : errorName(errorCode)
}

async function retry(cluster: TieredCluster, host = 'b2'): Promise<number | string> {
  let result: number | string = ''
  await cluster.until('the retry has an outcome', async () => {
    result = await send(cluster, host)
    return result !== 'KAFKA_STORAGE_ERROR' && result !== 'NOT_LEADER_OR_FOLLOWER'
  })
  return result
}

async function writeBatch(cluster: TieredCluster, isCopied = true): Promise<void> {
  await createTopic(cluster, isCopied)
  await send(cluster)
  await cluster.produce('t', range(5, 10))
  if (isCopied) await cluster.untilCopied('t', 7)
}

test.for([
  ['with', []],
  ['without', [/__remote_log_metadata-\d+\/\d|remote-log-/]],
] as const)(
  'an abort stays hidden if a copied gap looks unsynced, %s the remote metadata',
  thorough,
  ([, more]) =>
    inTieredCluster(['b2'], async (cluster) => {
      await createTopic(cluster)
      await abortAcrossSegments(cluster)
      await cluster.untilCopied('t', 7)
      await crashAndLose(cluster, SEGMENT, SNAPSHOTS, SYNC_EVIDENCE, ...more)
      await lowerRetention(cluster)
      await cluster.until('the gap is offloaded or reported', async () => {
        const { problems } = await cluster.describe(2, 't')
        const isReported = problems.join().includes('delete the records before offset 8')
        return isReported || (await cluster.offset('t', 'earliestLocal')) === 8
      })
      expect(await cluster.consume('t', 'read_committed')).toEqual(labels(0, 4))
      await cluster.admin.deleteRecords([{ topic: 't', partition: 0, beforeOffset: 8 }])
      expect(await cluster.consume('t', 'read_committed')).toEqual(labels(8, 10))
    }),
)

test('an unsynced gap that was never copied holds back no reader', thorough, () =>
  inTieredCluster(['b2'], async (cluster) => {
    await createTopic(cluster, false)
    await abortAcrossSegments(cluster)
    await cluster.until(
      'the marker is written',
      async () => (await cluster.offset('t', 'latest')) === 11,
    )
    await crashAndLose(cluster, SEGMENT, SNAPSHOTS, SYNC_EVIDENCE)
    expect(await cluster.consume('t', 'read_committed')).toEqual([...labels(0, 4), '8', '9'])
  }),
)

test.for([
  ['nothing else', []],
  ['the snapshots', [SNAPSHOTS]],
  ['the manifest and checkpoints', [SYNC_EVIDENCE]],
] as const)(
  'the retry of a copied batch is a duplicate, if it is lost with %s',
  thorough,
  ([, more]) =>
    inTieredCluster(['b2'], async (cluster) => {
      await writeBatch(cluster)
      await crashAndLose(cluster, SEGMENT, ...more)
      expect(await retry(cluster)).toBe(4)
      await crashAndLose(cluster, /lost-records/)
      expect(await retry(cluster)).toBe(4)
      await lowerRetention(cluster)
      await cluster.untilMoved('t', 8)
      await crashAndLose(cluster)
      expect(await retry(cluster)).toBe(4)
      expect(await cluster.consume('t')).toEqual(labels(0, 10))
    }),
)

test('a retry waits while the copy of a gap cannot be read', thorough, () =>
  inTieredCluster(['b2'], async (cluster) => {
    await writeBatch(cluster)
    cluster.bucket.objects.delete(cluster.keyOf(4, 'indexes'))
    await crashAndLose(cluster, SEGMENT, SNAPSHOTS)
    await untilReported(cluster, 'delete the records below offset 8')
    expect(await send(cluster)).toBe('KAFKA_STORAGE_ERROR')
    await cluster.admin.deleteRecords([{ topic: 't', partition: 0, beforeOffset: 8 }])
    expect(await retry(cluster)).toBe(10)
  }),
)

test('the retry of an unsynced batch that was never copied is appended', thorough, () =>
  inTieredCluster(['b2'], async (cluster) => {
    await writeBatch(cluster, false)
    await crashAndLose(cluster, SEGMENT, SYNC_EVIDENCE)
    expect(await retry(cluster)).toBe(10)
  }),
)

test('a copy from after an accepted loss acknowledges no lost batch', thorough, () =>
  inTieredCluster(['b2'], async (cluster) => {
    await writeBatch(cluster, false)
    await cluster.stop('b2')
    await cluster.boot('b2')
    await crashAndLose(cluster, SEGMENT)
    await crashAndLose(cluster, /lost-records/)
    await cluster.configure({
      type: 'topic',
      name: 't',
      set: { 'remote.log.copy.disable': 'false' },
    })
    await cluster.untilCopied('t', 7)
    await crashAndLose(cluster)
    expect(await retry(cluster)).toBe('OUT_OF_ORDER_SEQUENCE_NUMBER')
  }),
)

test('a new replica does not miss the abort of a transaction that began in a gap', thorough, () =>
  inTieredCluster(['b2'], async (cluster) => {
    await createTopic(cluster)
    await abortAcrossSegments(cluster)
    await cluster.untilCopied('t', 7)
    await crashAndLose(cluster, SEGMENT)
    const problems = await reassign(cluster)
    await lowerRetention(cluster)
    await untilReassigned(cluster)
    await cluster.untilMoved('t', 8)
    expect(await cluster.consume('t', 'read_committed')).toEqual([
      ...labels(0, 4),
      ...labels(5, 10),
    ])
    expect(problems).toContain('lower local.retention.bytes')
  }),
)

/** Starts a reassignment to b3, and returns b2's problems once b3 has fetched. */
async function reassign(cluster: TieredCluster): Promise<string> {
  await cluster.boot('b3')
  await cluster.admin.alterPartitionReassignments([{ topic: 't', partition: 0, replicas: [3] }])
  await cluster.until('b3 has fetched', async () => {
    const { volume } = cluster.simulation.host('b3')
    return volume.filePaths().some((it) => /t-0.*log$/.test(it) && volume.bytesOf(it)!.length > 0)
  })
  return (await cluster.describe(2, 't')).problems.join()
}

const untilReassigned = (cluster: TieredCluster): Promise<void> =>
  cluster.until(
    'the reassignment ends',
    async () => (await cluster.admin.listPartitionReassignments()).length === 0,
  )

test('a new replica recognizes the retry of a batch in a copied gap', thorough, () =>
  inTieredCluster(['b2'], async (cluster) => {
    await writeBatch(cluster)
    await crashAndLose(cluster, SEGMENT)
    expect(await retry(cluster)).toBe(4)
    const problems = await reassign(cluster)
    // The segment at offset 8 stays local, so b3 cannot get the sequence from a later snapshot.
    await cluster.configure({ type: 'topic', name: 't', set: { 'local.retention.bytes': '500' } })
    await untilReassigned(cluster)
    expect(await retry(cluster, 'b3')).toBe(4)
    expect(problems).toContain('Lower local.retention.bytes')
  }),
)

test('a new replica passes an uncopied gap with an abort after local retention', thorough, () =>
  inTieredCluster(['b2'], async (cluster) => {
    await createTopic(cluster, false)
    await abortAcrossSegments(cluster)
    await cluster.produce('t', range(11, 15))
    await cluster.stop('b2')
    await cluster.boot('b2')
    await crashAndLose(cluster, SEGMENT)
    await retry(cluster)
    expect(await reassign(cluster)).toContain('accept the loss and lower local.retention.bytes')
    await crashAndLose(cluster, /lost-records/)
    const set = { 'remote.log.copy.disable': 'false', 'local.retention.bytes': '1' }
    await cluster.configure({ type: 'topic', name: 't', set })
    await untilReassigned(cluster)
  }),
)
