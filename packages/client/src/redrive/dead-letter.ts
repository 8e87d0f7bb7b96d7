import type { TopicPartition } from '@samsa/base'
import type { ConsumedRecord } from '../index.ts'

export type Cause = 'rejected' | 'delivery-limit'

/** A record of a dead-letter topic (KIP-1191). Its topic, partition and offset are those of the original record. */
export interface DeadLetter extends TopicPartition {
  readonly groupId: string
  readonly offset: number
  /** Undefined if the dead letter does not say, as after a change of the partition's leader. */
  readonly cause: Cause | undefined
  /** When the dead letter was written, in ms since 1970. */
  readonly timeMs: number
  /** The original's key and value, if the group copies them. A copy lacks the original's headers. */
  readonly copy: Pick<ConsumedRecord, 'key' | 'value'> | undefined
}

const PARTITION_MAX = 2 ** 31 - 1

/**
 * Reads a record's `__dlq.errors.*` headers. Returns undefined unless they name a group and a valid position, because
 * anyone who may write to the topic can have written them.
 */
export function parseDeadLetter(
  record: Pick<ConsumedRecord, 'headers' | 'key' | 'value' | 'timestamp'>,
): DeadLetter | undefined {
  const { key, value, timestamp } = record
  const headers = new Map(record.headers.map((it) => [toText(it.key), it.value]))
  const read = (name: string): string => toText(headers.get(`__dlq.errors.${name}`) ?? null)
  const [groupId, topic, message] = [read('group'), read('topic'), read('message')]
  const partition = parseWhole(read('partition'), PARTITION_MAX)
  const offset = parseWhole(read('offset'), Number.MAX_SAFE_INTEGER)
  if (groupId === '' || !/^[\w.-]{1,249}$/.test(topic)) return undefined
  if (partition === undefined || offset === undefined) return undefined
  const copy = key === null && value === null ? undefined : { key, value }
  return { groupId, topic, partition, offset, cause: causeOf(message), timeMs: timestamp, copy }
}

export function toText(bytes: Uint8Array | null): string {
  return bytes === null ? '' : Buffer.from(bytes.buffer, bytes.byteOffset, bytes.length).toString()
}

function parseWhole(text: string, max: number): number | undefined {
  return /^\d{1,16}$/.test(text) && Number(text) <= max ? Number(text) : undefined
}

function causeOf(message: string): Cause | undefined {
  if (message.includes('rejected')) return 'rejected'
  return message.includes('delivery count') ? 'delivery-limit' : undefined
}
