import { leaderEpoch, type ProducerId } from '@samsa/base'
import {
  ErrorCode,
  errorName,
  writeTxnMarkersApi,
  writeTxnMarkersRequest,
  writeTxnMarkersRequestMarker,
  writeTxnMarkersRequestMarkerTopic,
} from '@samsa/protocol'
import { expect, onTestFinished, test } from 'vitest'
import { batch } from '../replica/support/batches.ts'
import { produceAll, put } from '../replica/support/requests.ts'
import { TestNode, type TestNodeOptions } from '../replica/support/test-node.ts'
import { denyEverything } from './support/deny-everything.ts'

const { NONE } = ErrorCode
const VERIFIES = 11
const ADDS = 12

function transactional(producerId: number, producerEpoch: number, baseSequence: number) {
  return batch(['x'], { isTransactional: true, producerId, producerEpoch, baseSequence })
}

async function start(options: TestNodeOptions = {}) {
  const node = await TestNode.start(options)
  onTestFinished(() => node[Symbol.asyncDispose]())
  await node.createTopic('t', { partitions: 2 })
  const producer = node.client()
  const coordinator = node.client()
  return {
    node,
    producer,
    verifier: node.verifier,
    partition: node.partition('t'),
    /** Produces a transactional batch. Returns its base offset, or the name of the error. */
    send: async (version: number, epoch: number, sequence: number, id = 5, client = producer) => {
      const parts = [['t', 0, transactional(id, epoch, sequence)]] as const
      const [result] = await produceAll(client, parts, { version, transactionalId: 'a' })
      return result!.errorCode === NONE ? result!.baseOffset : errorName(result!.errorCode)
    },
    abort: async (producerEpoch: number, transactionVersion: number, coordinatorEpoch = 0) => {
      const topics = [writeTxnMarkersRequestMarkerTopic({ name: 't', partitionIndexes: [0] })]
      const fields = { producerId: 5, producerEpoch, transactionVersion, coordinatorEpoch, topics }
      const request = writeTxnMarkersRequest({ markers: [writeTxnMarkersRequestMarker(fields)] })
      const { markers } = await coordinator.call(writeTxnMarkersApi, 2, request)
      return errorName(markers[0]!.topics[0]!.partitions[0]!.errorCode)
    },
  }
}

test('pipelined batches share one verification and keep their order, and later ones need none', async () => {
  const { send, verifier } = await start()
  const sent = [0, 1, 2].map((sequence) => send(VERIFIES, 0, sequence))
  expect(verifier.held).toMatchObject([
    { transaction: { transactionalId: 'a', producerId: 5, addsPartition: false } },
  ])
  verifier.respond(NONE)
  expect(await Promise.all(sent)).toEqual([0, 1, 2])
  expect(await send(VERIFIES, 0, 3)).toBe(3)
  expect(verifier.held).toEqual([])
})

test('a pending verification delays neither other producers nor the marker that it waits for', async () => {
  const { abort, node, send, verifier } = await start()
  const first = send(ADDS, 0, 0)
  verifier.respond(NONE)
  await first
  const next = send(ADDS, 1, 0)
  await put(node.client(), 't', 'plain')
  const other = send(ADDS, 0, 0, 6, node.client())
  verifier.held.pop()!.onResult(NONE)
  expect(await other).toBe(2)
  expect(await abort(1, 2)).toBe('NONE')
  verifier.respond(NONE)
  expect(await next).toBe(4)
})

test.each([
  [VERIFIES, 0, 0, 'INVALID_TXN_STATE'],
  [VERIFIES, 1, 0, 'INVALID_PRODUCER_EPOCH'],
  [ADDS, 1, 2, 'INVALID_PRODUCER_EPOCH'],
])(
  'v%i: a marker of epoch %i and version %i between verification and append fails it with %s',
  async (version, markerEpoch, transactionVersion, error) => {
    const { abort, partition, send, verifier } = await start()
    const sent = send(version, 0, 0)
    expect(await abort(markerEpoch, transactionVersion)).toBe('NONE')
    verifier.respond(NONE)
    expect(await sent).toBe(error)
    expect([partition.log.logEndOffset, partition.lastStableOffset]).toEqual([1, 1])
  },
)

test('a verification from before a marker does not count for a batch that arrives after it', async () => {
  const { abort, send, verifier } = await start()
  const early = send(VERIFIES, 0, 0)
  await abort(0, 0)
  const late = send(VERIFIES, 0, 0)
  verifier.respond(NONE)
  verifier.respond(ErrorCode.TRANSACTION_ABORTABLE)
  expect([await early, await late]).toEqual(['INVALID_TXN_STATE', 'TRANSACTION_ABORTABLE'])
})

test("a marker without a version and with the batch's own epoch makes v12 add the partition again", async () => {
  const { abort, send, verifier } = await start()
  const sent = send(ADDS, 1, 0)
  await abort(1, 0)
  verifier.respond(NONE)
  verifier.respond(NONE)
  expect(await sent).toBe(1)
})

test('an open transaction does not spare a batch the verification while its marker is queued', async () => {
  const { abort, partition, send, verifier } = await start()
  const first = send(VERIFIES, 0, 0)
  verifier.respond(NONE)
  await first
  const aborted = abort(0, 0)
  expect(partition.log.activeProducer(5 as ProducerId)?.currentTransactionFirstOffset).toBe(0)
  const late = send(VERIFIES, 0, 1)
  verifier.respond(ErrorCode.CONCURRENT_TRANSACTIONS)
  expect([await aborted, await late]).toEqual(['NONE', 'NOT_ENOUGH_REPLICAS'])
  expect([partition.log.logEndOffset, partition.lastStableOffset]).toEqual([2, 2])
})

test('a verification from an earlier leader epoch does not count', async () => {
  const { node, send, verifier } = await start()
  const early = send(VERIFIES, 0, 0)
  node.alterTopic('t', () => ({ leaderEpoch: leaderEpoch(2) }))
  const late = send(VERIFIES, 0, 0)
  verifier.respond(NONE)
  expect(await early).toBe('NOT_LEADER_OR_FOLLOWER')
  verifier.respond(NONE)
  expect(await late).toBe(0)
})

test('verification errors are mapped to those that each Produce version knows', async () => {
  const { send, verifier } = await start()
  const cases = [
    [10, 'TRANSACTION_ABORTABLE', 'INVALID_TXN_STATE'],
    [11, 'TRANSACTION_ABORTABLE', 'TRANSACTION_ABORTABLE'],
    [11, 'CONCURRENT_TRANSACTIONS', 'NOT_ENOUGH_REPLICAS'],
    [12, 'CONCURRENT_TRANSACTIONS', 'CONCURRENT_TRANSACTIONS'],
    [12, 'NETWORK_EXCEPTION', 'NOT_ENOUGH_REPLICAS'],
    [3, 'NOT_COORDINATOR', 'NOT_ENOUGH_REPLICAS'],
    [3, 'COORDINATOR_LOAD_IN_PROGRESS', 'NOT_ENOUGH_REPLICAS'],
    [3, 'COORDINATOR_NOT_AVAILABLE', 'NOT_ENOUGH_REPLICAS'],
    [3, 'INVALID_PRODUCER_ID_MAPPING', 'INVALID_PRODUCER_ID_MAPPING'],
  ] as const
  for (const [version, result, error] of cases) {
    const sent = send(version, 0, 0)
    verifier.respond(ErrorCode[result])
    expect(await sent, `v${version} ${result}`).toBe(error)
  }
})

test("a producer's first batch cannot overtake one that failed verification", async () => {
  const { send, verifier } = await start()
  const verified = (sequence: number, result: number) => {
    const sent = send(VERIFIES, 0, sequence)
    verifier.respond(result)
    return sent
  }
  expect(await verified(7, ErrorCode.NETWORK_EXCEPTION)).toBe('NOT_ENOUGH_REPLICAS')
  expect(await verified(8, NONE)).toBe('OUT_OF_ORDER_SEQUENCE_NUMBER')
  expect(await verified(7, NONE)).toBe(0)
  expect(await send(VERIFIES, 0, 8)).toBe(1)
})

test('from v12, the first batch of an unknown producer must have sequence 0', async () => {
  const { send, verifier } = await start()
  const sent = [1, 0, 1].map((sequence) => send(ADDS, 0, sequence))
  verifier.respond(NONE)
  expect(await Promise.all(sent)).toEqual(['OUT_OF_ORDER_SEQUENCE_NUMBER', 0, 1])
})

test('with verification disabled, only v12 and later ask the coordinator', async () => {
  const { send, verifier } = await start()
  verifier.isEnabled = false
  expect(await send(VERIFIES, 0, 0)).toBe(0)
  const added = send(ADDS, 0, 0, 6)
  verifier.respond(NONE)
  expect(await added).toBe(1)
})

test('a repeated marker succeeds, but a late one cannot end the next transaction', async () => {
  const { abort, partition, send, verifier } = await start()
  expect([await abort(1, 2), await abort(1, 2)]).toEqual(['NONE', 'NONE'])
  expect(await send(ADDS, 0, 0)).toBe('INVALID_PRODUCER_EPOCH')
  const next = send(ADDS, 1, 0)
  verifier.respond(NONE)
  expect(await next).toBe(2)
  expect(await abort(1, 2)).toBe('INVALID_PRODUCER_EPOCH')
  expect([partition.highWatermark, partition.lastStableOffset]).toEqual([3, 2])
  expect(await abort(2, 2, 4)).toBe('NONE')
  expect(await abort(2, 2, 3)).toBe('TRANSACTION_COORDINATOR_FENCED')
  expect([partition.highWatermark, partition.lastStableOffset]).toEqual([4, 4])
})

test('transactional batches without a transactional id, or of two producers, fail the whole request', async () => {
  const { partition, producer } = await start()
  const errorsOf = async (first: Uint8Array, transactionalId: string | null) => {
    const parts = [
      ['t', 0, first],
      ['t', 1, transactional(5, 0, 0)],
    ] as const
    const results = await produceAll(producer, parts, { transactionalId })
    return results.map(({ errorCode }) => errorName(errorCode))
  }
  const both = (error: string): string[] => [error, error]
  expect(await errorsOf(batch(['a']), null)).toEqual(both('TRANSACTIONAL_ID_AUTHORIZATION_FAILED'))
  expect(await errorsOf(transactional(6, 0, 0), 'a')).toEqual(both('INVALID_PRODUCER_ID_MAPPING'))
  expect(await errorsOf(transactional(5, 1, 0), 'a')).toEqual(both('INVALID_PRODUCER_ID_MAPPING'))
  expect(partition.log.logEndOffset).toBe(0)
})

test('an unauthorized client can write neither transactional batches nor markers', async () => {
  const { abort, send } = await start({ authorizer: denyEverything })
  expect(await send(ADDS, 0, 0)).toBe('TRANSACTIONAL_ID_AUTHORIZATION_FAILED')
  expect(await abort(0, 0)).toBe('CLUSTER_AUTHORIZATION_FAILED')
})
