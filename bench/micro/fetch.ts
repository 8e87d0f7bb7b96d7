/**
 * `node bench/micro/fetch.ts`: measures Fetch through a complete node without a network. Reports the time and heap
 * allocation of an empty fetch (incremental with 1, 50 and 1,000 partitions, and sessionless) and of a fetch at the
 * log end, and the time from a Produce to the response of the parked fetch that it wakes.
 */
import {
  buildBatch,
  CODEC_NONE,
  fetchApi,
  fetchRequest,
  fetchRequestTopic,
  fetchRequestTopicPartition,
  produceApi,
  produceRequest,
  produceRequestTopic,
  produceRequestTopicPartition,
  recordsOf,
  type FetchRequest,
} from '@samsa/protocol'
import { newBatchTools, generateText } from './batch-tools.ts'
import { BenchNode } from './bench-node.ts'
import type { LoopbackSocket } from './loopback-net.ts'
import { printTable } from './measure.ts'
import { measureRequestCost } from './request-cost.ts'

const VERSION = 12
const PARTITIONS = 1000
/** Placeholder that marks the position of the fetch offset in an encoded request. */
const MARKER = 0x5a_5a5a_5a5a
const MARKER_BYTES = Buffer.from([0, 0, 0, 0x5a, 0x5a, 0x5a, 0x5a, 0x5a])
const batch = buildBatch(newBatchTools(), { codec: CODEC_NONE }, [
  { key: null, value: generateText(1024), timestamp: Date.now() },
])

function requestOf(partitions: number, more: Partial<FetchRequest>): FetchRequest {
  const requested = Array.from({ length: partitions }, (_, partition) =>
    fetchRequestTopicPartition({ partition, fetchOffset: 0, partitionMaxBytes: 1_048_576 }),
  )
  return fetchRequest({
    replicaId: -1,
    maxWaitMs: 0,
    minBytes: 1,
    maxBytes: 52_428_800,
    sessionId: 0,
    sessionEpoch: -1,
    ...more,
    topics: partitions === 0 ? [] : [fetchRequestTopic({ topic: 't', partitions: requested })],
  })
}

/** Opens a fetch session. Each call of `poll` resends the same frame with the next session epoch. */
async function sessionPoll(
  node: BenchNode,
  partitions: number,
): Promise<{ socket: LoopbackSocket; poll: () => void }> {
  const socket = node.connectClient()
  const opened = await node.call(
    socket,
    fetchApi,
    VERSION,
    requestOf(partitions, { sessionEpoch: 0 }),
  )
  const { sessionId } = opened
  const request = requestOf(0, { sessionId, sessionEpoch: 0x5a5a5a5a })
  const frame = Buffer.from(node.frame(fetchApi, VERSION, request))
  const epochAt = frame.indexOf(Buffer.from([0x5a, 0x5a, 0x5a, 0x5a]))
  let epoch = 0
  const poll = (): void => {
    frame.writeInt32BE(++epoch, epochAt)
    socket.send(frame)
  }
  return { socket, poll }
}

const node = await BenchNode.start()
await node.createTopic('t', PARTITIONS)
const produceFrame = produceFrameTo('t')

function produceFrameTo(name: string): Uint8Array {
  const partitionData = [produceRequestTopicPartition({ index: 0, records: recordsOf(batch) })]
  const topicData = [produceRequestTopic({ name, partitionData })]
  return node.frame(produceApi, VERSION, produceRequest({ acks: 1, timeoutMs: 1000, topicData }))
}

/** Builds a sessionless Fetch request for partition 0 at `fetchOffset` that waits for up to a minute. */
function pollAt(topic: string, fetchOffset: number): FetchRequest {
  const requested = { partition: 0, fetchOffset, partitionMaxBytes: 1_048_576 }
  const partitions = [fetchRequestTopicPartition(requested)]
  const topics = [fetchRequestTopic({ topic, partitions })]
  return { ...requestOf(0, { maxWaitMs: 60_000 }), topics }
}

const rows = [['Fetch', 'µs', 'heap B']]
async function measure(name: string, socket: LoopbackSocket, send: () => void): Promise<void> {
  const { nanoseconds, heapBytes } = await measureRequestCost(socket, send)
  rows.push([name, (nanoseconds / 1000).toFixed(1), heapBytes.toFixed(0)])
}

for (const partitions of [1, 50, PARTITIONS]) {
  const { socket, poll } = await sessionPoll(node, partitions)
  await measure(`incremental, ${partitions} partitions, no data`, socket, poll)
}
for (const partitions of [1, 50]) {
  const socket = node.connectClient()
  const frame = node.frame(fetchApi, VERSION, requestOf(partitions, {}))
  await measure(`sessionless, ${partitions} partitions, no data`, socket, () => socket.send(frame))
}

/**
 * Measures the time from a Produce request until a waiting Fetch returns its record. Only the faster half of the
 * measurements counts.
 */
async function wakeMicroseconds(): Promise<number> {
  await node.createTopic('w', 1)
  const [socket, writer] = [node.connectClient(), node.connectClient()]
  const frame = Buffer.from(node.frame(fetchApi, VERSION, pollAt('w', MARKER)))
  const offsetAt = frame.indexOf(MARKER_BYTES)
  const produceToIt = produceFrameTo('w')
  const times: number[] = []
  for (let round = 0; round < 2000; round++) {
    frame.writeBigInt64BE(BigInt(round), offsetAt)
    socket.send(frame)
    const responsesBefore = socket.responseCount
    const start = performance.now()
    writer.send(produceToIt)
    // An append at the end of one event loop turn may not wake the waiting fetch until the end of the next turn.
    for (let turn = 0; turn < 3 && socket.responseCount === responsesBefore; turn++) {
      node.endTurn()
      await Promise.resolve()
    }
    const took = performance.now() - start
    if (socket.responseCount > responsesBefore) times.push(took * 1000)
    while (socket.responseCount === responsesBefore)
      await new Promise((resolve) => setImmediate(resolve))
    socket.drain()
    writer.drain()
    await new Promise((resolve) => setImmediate(resolve))
  }
  const quick = times.sort((one, other) => one - other).slice(0, times.length >> 1)
  return quick.reduce((sum, took) => sum + took, 0) / quick.length
}

const single = node.connectClient()
const before = node.connectClient()
before.send(produceFrame)
const readFrame = node.frame(fetchApi, VERSION, requestOf(1, {}))
await measure('sessionless, one batch of 1 KiB', single, () => single.send(readFrame))
rows.push(['Produce that wakes a parked fetch', (await wakeMicroseconds()).toFixed(1), ''])
printTable(rows)
await node.stop()
