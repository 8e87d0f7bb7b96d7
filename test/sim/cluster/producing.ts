import { type Acks, ClientError, Producer } from '@samsa/client'
import { ErrorCode } from '@samsa/protocol'
import type { ClientIncarnation, ClientWorkload } from './cluster-client.ts'

export const TOPIC = 'story'
export const PARTITIONS = 3
/** The test topic's `max.message.bytes`: the size of the largest batch that it accepts. */
export const BATCH_BYTES_MAX = 3000

const BURST_MAX = 8
/** Average size of a record without its padding, including its share of the batch header. */
const RECORD_OVERHEAD_BYTES = 70
const PADDING_BYTES_MAX = 200

/** Returns the approximate write rate of one producer. */
export function bytesPerSecondOf(
  pauseMsMax: number,
  paddingBytesMax: number = PADDING_BYTES_MAX,
): number {
  const recordBytes = RECORD_OVERHEAD_BYTES + paddingBytesMax / 2
  return Math.round(((BURST_MAX + 1) * recordBytes * 1000) / pauseMsMax)
}

/** Returns the first word of a record's value, which identifies the record. The rest is padding. */
export function valueOf(record: { readonly value: Uint8Array | null }): string {
  return Buffer.from(record.value ?? [])
    .toString()
    .split(' ', 1)[0]!
}

/** Returns a workload that sends bursts of records with unique values, and records each result in the history. */
export function producerWorkload(
  acks: Acks,
  onAcknowledged: (sentAtMs: number) => void,
  pauseMsMax = 200,
  paddingBytesMax: number = PADDING_BYTES_MAX,
): ClientWorkload {
  return async (incarnation) => {
    const deliveryMsMax = incarnation.random.between(2000, 15_000)
    const settings = { acks, deliveryMsMax, batchBytesMax: BATCH_BYTES_MAX - 500, lingerMs: 2 }
    const producer = new Producer({ ...incarnation.options, ...settings })
    const sending = new Set<Promise<void>>()
    for (let sent = 0; !incarnation.isOver;) {
      for (let left = incarnation.random.between(1, BURST_MAX); left > 0; left--) {
        const one = sendOne(
          incarnation,
          producer,
          acks,
          `${incarnation.name}/${sent++}`,
          paddingBytesMax,
          onAcknowledged,
        )
        sending.add(one)
        void one.then(() => sending.delete(one))
      }
      await incarnation.sleep(incarnation.random.integer(pauseMsMax))
    }
    await Promise.all(sending)
    await producer.close()
  }
}

async function sendOne(
  { nowMs, random, record }: ClientIncarnation,
  producer: Producer,
  acks: Acks,
  value: string,
  paddingBytesMax: number,
  onAcknowledged: (sentAtMs: number) => void,
): Promise<void> {
  const client = value.split('/', 1)[0]!
  const place = { client, topic: TOPIC, partition: random.integer(PARTITIONS), value }
  // Occasionally send a record so large that every leader rejects it.
  const size = random.chance(0.01) ? BATCH_BYTES_MAX : random.integer(paddingBytesMax)
  const sentAtMs = nowMs()
  record({ kind: 'send', ...place, acks, isIdempotent: acks === -1 })
  try {
    const { partition } = place
    const bytes = `${value} ${'.'.repeat(size)}`
    const { offset } = await producer.send({ topic: TOPIC, partition, value: bytes })
    record({ kind: 'acknowledged', ...place, offset })
    onAcknowledged(sentAtMs)
  } catch (error) {
    if (!(error instanceof ClientError)) throw error
    const isTooLarge = error.errorCode === ErrorCode.MESSAGE_TOO_LARGE
    record({ kind: isTooLarge ? 'failed' : 'unknown', ...place })
  }
}
