/** A leader loses a segment that its follower has kept, and the producer of a batch in that segment retries. */
import { ClientConnection, Producer } from '@samsa/client'
import {
  buildBatch,
  errorName,
  produceApi,
  produceRequest,
  produceRequestTopic,
  produceRequestTopicPartition,
} from '@samsa/protocol'
import { expect, test } from 'vitest'
import type { ClusterWorld } from '../cluster/cluster-world.ts'
import { decodeLog, readBatches } from '../cluster/disasters/stored-logs.ts'
import { simulatedTools } from '../support/simulated-node.ts'
import { fetchProblems } from './run-case.ts'
import { createWorld, electFirstNode, WITHIN_MS } from './stopped-cluster.ts'

const tools = simulatedTools()
const DIRECTORY = '/data/t-0'
const MIDDLE_SEGMENT = /t-0\/0*1\.log$/
const SNAPSHOTS = /t-0\/\d+\.snapshot$/
/** A segment has room for one record with this value. */
const value = Buffer.alloc(400)

/** Sends the first batch of producer 77 to node 1, and returns its offset or the error's name. */
async function sendBatch({ admin, operator: { options } }: ClusterWorld): Promise<number | string> {
  const { topicId } = await admin.describeTopic('t')
  const batch = buildBatch(tools, { producerId: 77, producerEpoch: 0, baseSequence: 0 }, [
    { key: Buffer.from('retried'), value, timestamp: options.clock.wallMs() },
  ])
  const records = { pieces: [batch], sizeBytes: batch.length }
  const partitionData = [produceRequestTopicPartition({ records })]
  const topicData = [produceRequestTopic({ topicId, partitionData })]
  const request = produceRequest({ acks: -1, timeoutMs: 1000, topicData })
  const { bootstrap, clock, net } = options
  const settings = { net, clock, clientId: 'test', requestMsMax: 4000, responseBytesMax: 100_000 }
  const connection = await ClientConnection.open(bootstrap[0]!, settings)
  const { responses } = await connection.send(produceApi, connection.versionOf(produceApi), request)
  connection.close()
  const { baseOffset, errorCode } = responses[0]!.partitionResponses[0]!
  return errorCode === 0 ? baseOffset : errorName(errorCode)
}

/** Writes a record with a new idempotent producer, and returns its offset. */
async function produce({ operator }: ClusterWorld, key: string): Promise<number> {
  await using producer = new Producer(operator.options)
  return (await producer.send({ topic: 't', partition: 0, key, value })).offset
}

/** Deletes files on node 1, which must then lead because its intact follower is behind. */
function withLostFiles(
  lost: RegExp[],
  body: (world: ClusterWorld) => Promise<void>,
): Promise<void> {
  const world = createWorld({ role: 'leader', stop: 'clean' }, 0)
  const [leader, follower] = [world.nodes[0]!, world.nodes[1]!]
  const { volume } = leader.host
  return world.simulation.complete(async () => {
    for (const node of world.nodes) await node.format()
    for (const node of world.nodes) node.start()
    await world.awaitHealthy('after startup', WITHIN_MS)
    const configs = { 'internal.segment.bytes': '700', 'min.insync.replicas': '1' }
    await world.admin.createTopic({ name: 't', assignment: [[1, 2]], configs })
    await produce(world, 'before')
    expect(await sendBatch(world)).toBe(1)
    await produce(world, 'after')
    await follower.stop()
    await produce(world, 'last')
    await leader.stop()
    for (const path of volume.filePaths())
      if (lost.some((it) => it.test(path))) volume.removeFile(path)
    leader.start()
    follower.start()
    await world.awaitHealthy('after the damage', WITHIN_MS)
    await body(world)
  })
}

test('without snapshots, a retry returns KAFKA_STORAGE_ERROR until the replica is replaced', () =>
  withLostFiles([MIDDLE_SEGMENT, SNAPSHOTS], async (world) => {
    expect(await sendBatch(world)).toBe('KAFKA_STORAGE_ERROR')
    expect((await fetchProblems(world)).join('\n')).toMatch(
      /t-0 rejects idempotent producers.*replace this one.*accept the loss/,
    )
    const leader = world.nodes[0]!
    await leader.stop()
    leader.host.volume.removeTree(DIRECTORY)
    leader.start()
    await world.awaitHealthy('after the replica is replaced', WITHIN_MS)
    await electFirstNode(world, ['t'])
    await world.awaitHealthy('after the election', WITHIN_MS)
    expect(await sendBatch(world)).toBe(1)
    await produce(world, 'new')
    for (const { host } of world.nodes.slice(0, 2)) {
      const { records } = decodeLog(readBatches(host.volume, DIRECTORY, tools), tools)
      const keys = Array.from(records.values(), ({ key }) => key)
      expect(keys).toEqual(['before', 'retried', 'after', 'last', 'new'])
    }
    leader.host.volume.removeFile('/data/lost-records')
    expect(await fetchProblems(world)).toEqual([])
  }))

test('without snapshots, a new producer succeeds once the loss is accepted', () =>
  withLostFiles([MIDDLE_SEGMENT, SNAPSHOTS], async (world) => {
    const producing = produce(world, 'new')
    expect(await Promise.race([producing, world.operator.sleep(3000)])).toBeUndefined()
    world.nodes[0]!.host.volume.removeFile('/data/lost-records')
    expect(await producing).toBe(4)
    expect(await fetchProblems(world)).toEqual([])
  }))

test('with snapshots, only the retry returns KAFKA_STORAGE_ERROR', () =>
  withLostFiles([MIDDLE_SEGMENT], async (world) => {
    expect(await sendBatch(world)).toBe('KAFKA_STORAGE_ERROR')
    expect(await produce(world, 'new')).toBe(4)
    expect(await fetchProblems(world)).toEqual([
      expect.stringContaining('records are lost'),
      expect.stringContaining('rejects retries of lost batches'),
    ])
  }))

test('an empty follower stops before the gap until the loss is accepted', () =>
  withLostFiles([MIDDLE_SEGMENT], async (world) => {
    const [leader, follower] = [world.nodes[0]!, world.nodes[1]!]
    const countBatches = (): number => readBatches(follower.host.volume, DIRECTORY, tools).length
    await follower.stop()
    follower.host.volume.removeTree(DIRECTORY)
    follower.start()
    await world.operator.sleep(10_000)
    expect(countBatches()).toBe(1)
    leader.host.volume.removeFile('/data/lost-records')
    await world.awaitHealthy('after the loss is accepted', WITHIN_MS)
    expect(countBatches()).toBe(3)
  }))
