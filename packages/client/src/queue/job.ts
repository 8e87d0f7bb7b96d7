import { partitionNameOf } from '@samsa/base'
import type { ShareRecord } from '../share/acquired-records.ts'
import {
  findHeader,
  type JobState,
  readJob,
  readNewJob,
  type StoredJob,
  textOf,
} from './job-record.ts'

/** Marks a record of the retry topic that is no job, and only makes the group store a start offset. */
export const PROBE_HEADER = 'samsa.job.probe'
const REDRIVE_TOPIC_HEADER = '__dlq.redrive.topic'
const REDRIVE_GROUP_HEADER = '__dlq.redrive.group'

/** Converts between a job's data and a record's value. */
export interface Codec<Data> {
  encode(data: Data): Uint8Array | string
  decode(value: Uint8Array): Data
}

/** One attempt at a job. `packages/samsa/types/queue.d.ts` documents the fields. */
export interface Job<Data> {
  readonly id: string
  readonly data: Data
  readonly key: string | null
  readonly headers: Readonly<Record<string, string>>
  readonly partition: number
  readonly offset: number
  readonly timestamp: number
  readonly deliveryCount: number
  readonly signal: AbortSignal
}

/** An acquired record, and its job. The state counts the record's earlier deliveries as attempts that crashed. */
export interface DeliveredJob {
  readonly record: ShareRecord
  readonly mainTopic: string
  readonly stored: StoredJob & {
    readonly state: JobState & { readonly attempts: number; readonly crashes: number }
  }
}

function parseJson(value: Uint8Array): unknown {
  return JSON.parse(textOf(value))
}

export function jsonCodec<Data>(): Codec<Data> {
  return {
    encode(data) {
      // JSON.stringify would turn bytes into an object with one property per byte.
      if (data instanceof Uint8Array) {
        throw new TypeError('send: to send bytes, open the queue with a codec.')
      }
      const text = JSON.stringify(data) as string | undefined
      if (text === undefined) throw new TypeError(`send: JSON cannot represent ${typeof data}.`)
      return text
    },
    decode: parseJson as Codec<Data>['decode'],
  }
}

/** False for a probe, and for a record that `samsa group redrive` has sent back for another group. */
export function isJobFor(groupId: string, record: ShareRecord): boolean {
  if (record.value === null && findHeader(record.headers, PROBE_HEADER) !== undefined) return false
  return !isRedriven(record) || readHeader(record, REDRIVE_GROUP_HEADER) === groupId
}

/** The topic is compared, because programs that forward a record often copy its headers. */
function isRedriven(record: ShareRecord): boolean {
  return readHeader(record, REDRIVE_TOPIC_HEADER) === record.topic
}

function readHeader({ headers }: ShareRecord, name: string): string | undefined {
  const value = findHeader(headers, name)?.value
  return value ? textOf(value) : undefined
}

export function readDelivery(record: ShareRecord, mainTopic: string): DeliveredJob {
  const {
    key,
    value,
    headers: all,
    state,
  } = record.topic === mainTopic ? readNewJob(record) : readJob(record)
  // A redrive gives the job all its attempts again. Without the header, the job's retries do not.
  const isNew = isRedriven(record)
  const headers = isNew ? all.filter((it) => textOf(it.key) !== REDRIVE_TOPIC_HEADER) : all
  const attempts = (isNew ? 0 : (state.attempts ?? 0)) + record.deliveryCount - 1
  const crashes = (isNew ? 0 : (state.crashes ?? 0)) + record.deliveryCount - 1
  const { id, origin, dueMs, error } = state
  const stored = { key, value, headers, state: { id, origin, dueMs, attempts, crashes, error } }
  return { record, mainTopic, stored }
}

/** Throws if the record has no value, or the codec cannot decode it. */
export function createJob<Data>(
  { record, stored }: DeliveredJob,
  codec: Codec<Data>,
  signal: AbortSignal,
): Job<Data> {
  const { key, value, headers, state } = stored
  const { partition, offset, timestamp } = state.origin ?? record
  if (value === null) throw new Error('the record has no value')
  return {
    id: state.id,
    // The copy keeps the user's codec from changing, or holding on to, the whole ShareFetch response.
    data: codec.decode(codec.decode === parseJson ? value : Buffer.from(value)),
    key: key && textOf(key),
    headers:
      headers.length === 0
        ? {}
        : Object.fromEntries(
            headers.map((header) => [textOf(header.key), header.value ? textOf(header.value) : '']),
          ),
    partition,
    offset,
    timestamp,
    deliveryCount: state.attempts + 1,
    signal,
  }
}

/** Names a job in a message, by the same position on every attempt. */
export function describeJob({ record, stored, mainTopic }: DeliveredJob): string {
  const { origin } = stored.state
  const position = origin === undefined ? record : { ...origin, topic: mainTopic }
  return `the job at offset ${position.offset} of ${partitionNameOf(position)}`
}
