import {
  BATCH_LENGTH_OFFSET,
  CODEC_ZSTD,
  CRC_OFFSET,
  LAST_OFFSET_DELTA_OFFSET,
  LOG_APPEND_TIME,
  LOG_OVERHEAD,
  MAGIC_OFFSET,
  RECORDS_COUNT_OFFSET,
} from '@samsa/protocol'
import type { JsonObject } from '@samsa/protocol/schema'
import { eventually } from '../eventually.ts'
import { CLOSED } from '../schema-client.ts'
import { batch, batchOf, batchWithPayload, edited, zeroes } from './batches.ts'
import type { Input } from './input.ts'
import { outcomeOf } from './outcome.ts'
import type { TargetBroker, ProduceParams } from './target-broker.ts'

/** Returns the only partition of a Produce response. */
function partitionOf(response: JsonObject | typeof CLOSED): JsonObject {
  if (response === CLOSED) return {}
  const topics = response['responses'] as { partitionResponses: JsonObject[] }[]
  return topics[0]?.partitionResponses[0] ?? {}
}

/** Builds a test case that produces a batch to a topic with the default configs. */
function produceInput(
  name: string,
  sent: string,
  build: () => Uint8Array,
  expected: string,
  params: ProduceParams = {},
): Input {
  return {
    name,
    sent,
    expected,
    send: async (to) => outcomeOf(await to.produce(build(), params)),
  }
}

/** Builds a test case that produces a batch to a topic with the given configs. */
function produceInputWithConfigs(
  configs: Readonly<Record<string, string>>,
  name: string,
  sent: string,
  build: () => Uint8Array,
  expected: string,
): Input {
  return {
    name,
    sent,
    expected,
    send: async (to) => {
      const { name: topic } = await to.target(configs)
      const response = await to.produce(build(), { topic })
      const errors = partitionOf(response)['recordErrors'] as { batchIndex: number }[] | undefined
      const records = (errors ?? []).map(({ batchIndex }) => ` of record ${batchIndex}`)
      return outcomeOf(response) + records.join('')
    },
  }
}

const requests: readonly Input[] = [
  produceInput(
    'Produce rejects acks other than 0, 1 and all',
    'acks 2',
    batch,
    'INVALID_REQUIRED_ACKS',
    { acks: 2 },
  ),
  produceInput(
    'a failed Produce with acks=0 closes the connection',
    'acks 0, no such topic',
    batch,
    CLOSED,
    { acks: 0, topic: 'no-such-topic' },
  ),
  produceInput(
    'Produce rejects an unknown topic',
    'no such topic',
    batch,
    'UNKNOWN_TOPIC_OR_PARTITION',
    { topic: 'no-such-topic' },
  ),
  produceInput(
    'Produce rejects an unknown partition',
    'partition 7 of 1',
    batch,
    'UNKNOWN_TOPIC_OR_PARTITION',
    { partition: 7 },
  ),
  produceInput(
    'Produce rejects a negative partition',
    'partition −1',
    batch,
    'UNKNOWN_TOPIC_OR_PARTITION',
    { partition: -1 },
  ),
  produceInput(
    'Produce rejects an internal topic',
    '__consumer_offsets',
    batch,
    'INVALID_TOPIC_EXCEPTION',
    { topic: '__consumer_offsets' },
  ),
  produceInput(
    'Produce rejects an unknown topic ID',
    'v13, an unknown topic ID',
    batch,
    'UNKNOWN_TOPIC_ID',
    { version: 13, topic: 'MAAAAAAAQ_-AAAAAAAAAAA' },
  ),
  produceInput(
    'Produce rejects a transactional batch without a transactional ID',
    'a transactional batch, no id',
    () => batch({ isTransactional: true, producerId: 1, producerEpoch: 0, baseSequence: 0 }),
    'TRANSACTIONAL_ID_AUTHORIZATION_FAILED',
  ),
]

const batches: readonly Input[] = [
  produceInput(
    'Produce rejects empty records',
    'no bytes',
    () => Buffer.alloc(0),
    'INVALID_RECORD',
  ),
  {
    ...produceInput('Produce rejects null records', 'null', batch, 'INVALID_RECORD'),
    send: async (to) => outcomeOf(await to.produce(null)),
    apache: 'no answer',
  },
  produceInput(
    'Produce rejects two batches for one partition',
    'two batches',
    () => Buffer.concat([batch(), batch()]),
    'INVALID_RECORD',
  ),
  produceInput('Produce rejects message format v0', 'magic 0', () => legacy(0), 'INVALID_RECORD'),
  produceInput('Produce rejects message format v1', 'magic 1', () => legacy(1), 'INVALID_RECORD'),
  produceInput(
    'Produce rejects a non-zero base offset',
    'base offset 5',
    () => batch({ baseOffset: 5 }),
    'INVALID_RECORD',
  ),
  produceInput(
    'Produce rejects a record count that does not match the last offset delta',
    'last offset delta 5, one record',
    () => batch({ lastOffsetDelta: 5 }),
    'INVALID_RECORD',
  ),
  produceInput(
    'Produce rejects a batch without records',
    'a count of 0',
    () => edited(batch(), (bytes) => bytes.writeInt32BE(0, RECORDS_COUNT_OFFSET)),
    'INVALID_RECORD',
  ),
  produceInput(
    'Produce rejects a negative record count',
    'a count of −1',
    () => edited(batch(), (bytes) => bytes.writeInt32BE(-1, RECORDS_COUNT_OFFSET)),
    'INVALID_RECORD',
  ),
  produceInput(
    'Produce rejects a record count larger than the batch can hold',
    'a count of 2^31−1',
    () =>
      edited(batch(), (bytes) => {
        bytes.writeInt32BE(0x7fffffff, RECORDS_COUNT_OFFSET)
        bytes.writeInt32BE(0x7ffffffe, LAST_OFFSET_DELTA_OFFSET)
      }),
    'INVALID_RECORD',
  ),
  produceInput(
    'Produce rejects a control batch',
    'a control batch',
    () => batch({ isControl: true }),
    'INVALID_RECORD',
  ),
  produceInput(
    'Produce rejects a producer ID without a sequence number',
    'a producer id, sequence −1',
    () => batch({ producerId: 1, producerEpoch: 0 }),
    'INVALID_RECORD',
  ),
  produceInput(
    'Produce rejects a record longer than its batch',
    'a record length of 63 with 12 bytes left',
    () => edited(batch(), (bytes) => bytes.writeUInt8(126, 61)),
    'INVALID_RECORD',
  ),
  produceInput(
    'Produce rejects a negative header count',
    'a header count of −1',
    () => batchWithPayload(Buffer.from('0c 00 00 00 01 01 01'.replaceAll(' ', ''), 'hex')),
    'INVALID_RECORD',
  ),
  produceInput(
    'Produce rejects a null header key',
    'a header key length of −1',
    () => batchWithPayload(Buffer.from('10 00 00 00 01 01 02 01 01'.replaceAll(' ', ''), 'hex')),
    'INVALID_RECORD',
  ),
  produceInput(
    'Produce rejects a truncated batch',
    'all but the last byte',
    () => batch().subarray(0, -1),
    'INVALID_RECORD',
  ),
  produceInput(
    'the CRC detects a flipped bit',
    'one bit flipped',
    () => flipped(batch(), -1),
    'CORRUPT_MESSAGE',
  ),
  produceInput(
    'Produce rejects a wrong CRC',
    'one bit of the CRC flipped',
    () => flipped(batch(), CRC_OFFSET),
    'CORRUPT_MESSAGE',
  ),
  produceInput(
    'Produce rejects an unknown message format as corrupt',
    'magic 3',
    () => put(batch(), MAGIC_OFFSET, 3),
    'CORRUPT_MESSAGE',
  ),
  ...[-1, 13, 14, 48, 49].map((length) =>
    produceInput(
      `Produce rejects a batch length of ${length} as corrupt`,
      `a batch length of ${length}`,
      () => {
        const bytes = batch()
        bytes.writeInt32BE(length, BATCH_LENGTH_OFFSET)
        // With a shortened batch length, the broker reads the remaining bytes as a second batch. Zero them, so that
        // the second batch's length does not depend on the timestamp.
        return length < 0 ? bytes : bytes.fill(0, LOG_OVERHEAD + length)
      },
      'CORRUPT_MESSAGE',
    ),
  ),
]

const compressed: readonly Input[] = [
  produceInput(
    'Produce before v7 rejects zstd',
    'v6, zstd',
    () => batch({ codec: CODEC_ZSTD }),
    'UNSUPPORTED_COMPRESSION_TYPE',
    { version: 6 },
  ),
  ...[5, 6, 7].map((codec) =>
    produceInput(
      `Produce rejects unknown compression type ${codec}`,
      `compression type ${codec}`,
      () => batchWithPayload(Buffer.alloc(20), codec),
      'UNKNOWN_SERVER_ERROR',
    ),
  ),
  ...[1, 2, 3, 4].map((codec) =>
    produceInput(
      `Produce rejects invalid compressed data with a valid CRC for compression type ${codec}`,
      `compression type ${codec}, garbage`,
      () => batchWithPayload(Buffer.from('this is not what it seems'), codec),
      'UNKNOWN_SERVER_ERROR',
    ),
  ),
  produceInput(
    'Produce accepts a compression ratio of 1,000',
    'gzip, a value of 20 MiB of zeroes',
    () => zeroes(20),
    'NONE',
  ),
  {
    ...produceInput(
      'Produce rejects a batch that decompresses to more than 128 MiB',
      'gzip, a value of 130 MiB of zeroes',
      () => zeroes(130),
      'MESSAGE_TOO_LARGE',
    ),
    apache: 'NONE',
  },
]

const limits: readonly Input[] = [
  produceInputWithConfigs(
    { 'cleanup.policy': 'compact' },
    'a compacted topic rejects a record without a key',
    'the second of two records without a key',
    () =>
      batchOf({}, [
        { key: Buffer.from('key'), value: null, timestamp: Date.now() },
        { key: null, value: null, timestamp: Date.now() },
      ]),
    'INVALID_RECORD of record 1',
  ),
  produceInputWithConfigs(
    { 'max.message.bytes': '1000' },
    'Produce rejects a batch larger than max.message.bytes',
    '2,000 bytes, 1,000 allowed',
    () => batch({}, ['x'.repeat(2000)]),
    'MESSAGE_TOO_LARGE',
  ),
  produceInputWithConfigs(
    { 'segment.bytes': '1048576', 'max.message.bytes': '3000000' },
    'Produce rejects a batch larger than segment.bytes',
    '1.1 MB, segments of 1 MiB',
    () => batch({}, ['x'.repeat(1_100_000)]),
    'RECORD_LIST_TOO_LARGE',
  ),
  produceInputWithConfigs(
    { 'message.timestamp.before.max.ms': '60000' },
    'Produce rejects a timestamp too far in the past',
    'from an hour ago, a minute allowed',
    () => batchOf({}, [{ key: null, value: null, timestamp: Date.now() - 3_600_000 }]),
    'INVALID_TIMESTAMP of record 0',
  ),
  produceInputWithConfigs(
    { 'message.timestamp.after.max.ms': '60000' },
    'Produce rejects a timestamp too far in the future',
    'from an hour ahead, a minute allowed',
    () => batchOf({}, [{ key: null, value: null, timestamp: Date.now() + 3_600_000 }]),
    'INVALID_TIMESTAMP of record 0',
  ),
  produceInputWithConfigs(
    {},
    'a LogAppendTime flag set by the producer is ignored',
    'timestamp type LogAppendTime',
    () => batch({ timestampType: LOG_APPEND_TIME }),
    'NONE',
  ),
  produceInputWithConfigs(
    { 'min.insync.replicas': '2' },
    'min.insync.replicas is capped at the replication factor',
    'acks all, min.insync.replicas 2, one replica',
    batch,
    'NONE',
  ),
]

/**
 * A test case that sends several batches from one producer to one partition, in order. Its outcome is that of the
 * last batch.
 */
function sequence(
  name: string,
  sent: string,
  steps: readonly (readonly [epoch: number, sequence: number, count: number])[],
  expected: string,
): Input {
  return {
    name,
    sent,
    expected,
    send: async (to) => {
      const { name: topic } = await to.target({}, name)
      const producerId = await newProducerId(to)
      let last = ''
      for (const [producerEpoch, baseSequence, count] of steps) {
        const values = Array.from({ length: count }, String)
        const response = await to.produce(
          batch({ producerId, producerEpoch, baseSequence }, values),
          { topic },
        )
        const offset = Number(partitionOf(response)['baseOffset'])
        last = outcomeOf(response) + (offset < 0 ? '' : ` at ${offset}`)
      }
      return last
    },
  }
}

/** Retries InitProducerId, because Apache Kafka cannot allocate producer IDs just after startup. */
function newProducerId(to: TargetBroker): Promise<number> {
  return eventually('InitProducerId succeeds', async () => {
    const response = await to.send('InitProducerId', 4, { transactionalId: null })
    return response === CLOSED || response['errorCode'] !== 0
      ? undefined
      : Number(response['producerId'])
  })
}

const sequences: readonly Input[] = [
  sequence(
    'a gap in sequence numbers is rejected',
    '0, 1, then 5',
    [
      [0, 0, 1],
      [0, 1, 1],
      [0, 5, 1],
    ],
    'OUT_OF_ORDER_SEQUENCE_NUMBER',
  ),
  sequence(
    'a duplicate batch returns its original offset',
    '0–1, 2, 3, 4, 5, then 2 again',
    [
      [0, 0, 2],
      [0, 2, 1],
      [0, 3, 1],
      [0, 4, 1],
      [0, 5, 1],
      [0, 2, 1],
    ],
    'NONE at 2',
  ),
  sequence(
    'a duplicate older than the last five batches is rejected as out of order',
    '0 to 5, then 0 again',
    [
      [0, 0, 1],
      [0, 1, 1],
      [0, 2, 1],
      [0, 3, 1],
      [0, 4, 1],
      [0, 5, 1],
      [0, 0, 1],
    ],
    'OUT_OF_ORDER_SEQUENCE_NUMBER',
  ),
  sequence(
    'an older producer epoch is fenced',
    'epoch 1, then epoch 0',
    [
      [1, 0, 1],
      [0, 1, 1],
    ],
    'INVALID_PRODUCER_EPOCH',
  ),
  sequence(
    'a new producer epoch must start at sequence 0',
    'epoch 0, then epoch 1 at 7',
    [
      [0, 0, 1],
      [1, 7, 1],
    ],
    'OUT_OF_ORDER_SEQUENCE_NUMBER',
  ),
  sequence(
    'a producer without state on the broker may start at any sequence',
    '7 to 14 on an empty partition',
    [[0, 7, 8]],
    'NONE at 0',
  ),
  sequence(
    'duplicates are detected after a producer starts at a non-zero sequence',
    '7 to 14, 15 and 16, 7 to 14 again',
    [
      [0, 7, 8],
      [0, 15, 2],
      [0, 7, 8],
    ],
    'NONE at 0',
  ),
  sequence(
    'a gap is rejected after a producer starts at a non-zero sequence',
    '7 to 14, then 20',
    [
      [0, 7, 8],
      [0, 20, 1],
    ],
    'OUT_OF_ORDER_SEQUENCE_NUMBER',
  ),
  sequence(
    'a rejected batch does not advance the sequence',
    '7 to 14, 20, then 15',
    [
      [0, 7, 8],
      [0, 20, 1],
      [0, 15, 1],
    ],
    'NONE at 8',
  ),
]

function flipped(bytes: Buffer, at: number): Buffer {
  const position = at < 0 ? bytes.length + at : at
  return put(bytes, position, bytes.readUInt8(position) ^ 1)
}

function put(bytes: Buffer, at: number, value: number): Buffer {
  bytes.writeUInt8(value, at)
  return bytes
}

/** Builds one message in a legacy format (v0 or v1), with a null key and value. */
function legacy(magic: number): Buffer {
  const bytes = Buffer.alloc(12 + 14 + 8 * magic)
  bytes.writeInt32BE(bytes.length - 12, 8)
  bytes.writeUInt8(magic, 16)
  bytes.writeInt32BE(-1, bytes.length - 8)
  bytes.writeInt32BE(-1, bytes.length - 4)
  return bytes
}

export const produceInputs: readonly Input[] = [
  ...requests,
  ...batches,
  ...compressed,
  ...limits,
  ...sequences,
]
