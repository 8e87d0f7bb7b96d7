import { assert, type Compute } from '@samsa/base'
import { BatchView, CODEC_GZIP, CODEC_ZSTD, createFrameChecker, ErrorCode } from '@samsa/protocol'
import { afterAll, afterEach, beforeAll, beforeEach, expect, test } from 'vitest'
import { batch, type BatchOptions, tools } from './support/batches.ts'
import { fetch, produceAll, type ProducePart, seen } from './support/requests.ts'
import type { TestClient } from './support/test-client.ts'
import { TestNode } from './support/test-node.ts'

const checkFrame = createFrameChecker(tools)
const RULE = { kind: 'produceRequest', sizeBytesMax: 4_194_304, apiVersion: 0 } as const

let node: TestNode
let workerTasks = 0
let heldFrames = 0

beforeAll(async () => {
  const compute: Compute = {
    shouldOffload: () => false,
    run: (task, input) => {
      workerTasks++
      return Promise.resolve(task.run(input))
    },
  }
  node = await TestNode.start({ computeOn: () => compute })
  await node.createTopics({
    large: { partitions: 3 },
    twice: {},
    transactional: {},
    stamped: { configs: { 'message.timestamp.type': 'LogAppendTime' } },
    gzip: { configs: { 'compression.type': 'gzip' } },
    compacted: { configs: { 'cleanup.policy': 'compact' } },
  })
})
beforeEach(() => {
  workerTasks = 0
})
afterEach(() => assert(heldFrames === 0, 'every frame must be released exactly once'))
afterAll(() => node[Symbol.asyncDispose]())

/** A client whose requests arrive as a network thread delivers them. Releasing a frame overwrites it. */
function threadClient(): TestClient {
  const client = node.client()
  client.send = (request) => {
    const bytes = new Uint8Array(new SharedArrayBuffer(request.length), 4)
    bytes.set(request.subarray(4))
    const checks = new Float64Array(64)
    const batchChecks = checks.subarray(0, checkFrame(RULE, bytes, checks))
    const release = (): void => {
      heldFrames--
      bytes.fill(0xdb)
      checks.fill(Number.NaN)
    }
    heldFrames++
    client.socket.receiveFrame({ bytes, batchChecks, retain: () => void heldFrames++, release })
  }
  return client
}

/** Text that compresses badly, because a network thread does not check a frame that expands too much. */
const NOISE = Array.from({ length: 2500 }, (_, index) => Math.imul(index, 0x9e3779b1)).join('')

/** Builds a batch that is too large to decompress on the event loop. */
const largeBatch = (text: string, more: BatchOptions = {}): Uint8Array =>
  batch([text, NOISE + 'x'.repeat(300_000)], { codec: CODEC_ZSTD, ...more })

async function storedBatch(client: TestClient, topic: string): Promise<BatchView> {
  const { responses } = await fetch(client, [[topic, 0, 0]])
  return new BatchView(Buffer.concat(responses[0]!.partitions[0]!.records!.pieces))
}

test('checked batches need no worker thread and no later event loop turn', async () => {
  using client = threadClient()
  const plain = batch(['x'.repeat(600_000)])
  const parts: ProducePart[] = [
    ['large', 0, plain],
    ['large', 1, plain],
    ['large', 2, largeBatch('last')],
  ]
  const produced = produceAll(client, parts)
  const { appendQueueBytes, logEndOffset } = node.partition('large', 2).log
  expect(appendQueueBytes + logEndOffset).toBeGreaterThan(0)
  expect((await produced).map(({ errorCode }) => errorCode)).toEqual([0, 0, 0])
  expect(workerTasks).toBe(0)
  expect(seen(await fetch(client, [['large', 2, 0]]))[0]).toBe('last')
})

test('a checked batch gets the append time and a valid CRC', async () => {
  using client = threadClient()
  const [result] = await produceAll(client, [['stamped', 0, largeBatch('a', { timestamp: 5 })]])
  const stored = await storedBatch(client, 'stamped')
  expect(result!.logAppendTimeMs).toBe(node.clock.wallMs())
  expect([stored.maxTimestamp, stored.isValid(tools.checksum)]).toEqual([node.clock.wallMs(), true])
  expect(workerTasks).toBe(0)
})

test("a checked batch is still recompressed with the topic's codec", async () => {
  using client = threadClient()
  await produceAll(client, [['gzip', 0, largeBatch('a')]])
  expect((await storedBatch(client, 'gzip')).codec).toBe(CODEC_GZIP)
  expect(workerTasks).toBe(1)
})

test('a checked batch without keys gets the same INVALID_RECORD response as an unchecked one', async () => {
  using client = threadClient()
  using other = node.client()
  const parts: ProducePart[] = [['compacted', 0, batch(['a', 'b'], { key: null })]]
  const results = await produceAll(client, parts)
  expect(results[0]!.errorCode).toBe(ErrorCode.INVALID_RECORD)
  expect(results).toEqual(await produceAll(other, parts))
})

test("a partition that is listed twice does not get the first batch's result for the last batch", async () => {
  using client = threadClient()
  const corrupt = batch(['b'])
  corrupt[corrupt.length - 2]! ^= 1
  const valid: ProducePart = ['twice', 0, batch(['a'])]
  const [failed] = await produceAll(client, [valid, ['twice', 0, corrupt]])
  const [appended] = await produceAll(client, [['twice', 0, corrupt], valid])
  expect([failed!.errorCode, appended!.errorCode]).toEqual([ErrorCode.CORRUPT_MESSAGE, 0])
  expect(seen(await fetch(client, [['twice', 0, 0]]))).toEqual(['a'])
})

test('a transactional batch keeps its result while it waits for verification, and its retry is a duplicate', async () => {
  using client = threadClient()
  const producer = { producerId: 5, producerEpoch: 0, baseSequence: 0, isTransactional: true }
  const parts: ProducePart[] = [['transactional', 0, largeBatch('a', producer)]]
  const first = produceAll(client, parts, { transactionalId: 'a' })
  expect(heldFrames).toBe(1)
  node.verifier.respond(ErrorCode.NONE)
  const results = [...(await first), ...(await produceAll(client, parts, { transactionalId: 'a' }))]
  const appended = { errorCode: ErrorCode.NONE, baseOffset: 0 }
  expect(results).toMatchObject([appended, appended])
  expect([node.partition('transactional').log.logEndOffset, workerTasks]).toEqual([2, 0])
})
