/**
 * How jobs are stored. A job that was sent without a delay is an ordinary record. Every other record of a job keeps the
 * job's value and headers, and adds the header `samsa.job` with its `JobState` as JSON. These formats are stored data.
 */
import { isObject, tryParseObject, type Uuid } from '@samsa/base'
import type { RecordHeader } from '@samsa/protocol'
import type { ConsumedRecord } from '../consumer/fetched-records.ts'
import type { ProducerRecord } from '../producer/producer-record.ts'
import { describeThrown } from './errors.ts'

export const STATE_HEADER = 'samsa.job'
/** A failed job's own key, because the record's key identifies the failure. */
const KEY_HEADER = 'samsa.job.key'
/** Marks a failed job without a value, whose record must not be a tombstone. */
const NO_VALUE_HEADER = 'samsa.job.null'
const MESSAGE_LENGTH_MAX = 2000
const STACK_LENGTH_MAX = 6000

export interface JobError {
  readonly name: string
  readonly message: string
  /** Includes the error's causes. Only a failed job has it. */
  readonly stack?: string | undefined
}

/** A job's record in the queue's main topic. */
export interface JobOrigin extends Pick<ConsumedRecord, 'partition' | 'offset' | 'timestamp'> {
  /** Absent if a worker of version 0.4.0 or earlier has stored the job. */
  readonly topicId?: Uuid | undefined
}

export interface JobState {
  readonly id: string
  /** Absent until the job has reached the main topic. */
  readonly origin?: JobOrigin | undefined
  /** When the job may run, in ms since 1970. Every record in a delay topic has it. */
  readonly dueMs?: number | undefined
  /** The attempts that the job has used; absent for none. */
  readonly attempts?: number | undefined
  /** The number of consecutive deliveries that ended without a result, as in a crash. They are attempts too. */
  readonly crashes?: number | undefined
  readonly error?: JobError | undefined
}

export interface StoredJob extends Pick<ConsumedRecord, 'key' | 'value' | 'headers'> {
  readonly state: JobState
}

export type JobRecord = Pick<ConsumedRecord, 'topic' | 'key' | 'value' | 'headers'> & JobOrigin

const utf8 = new TextDecoder('utf-8', { ignoreBOM: true })

export const textOf = (bytes: Uint8Array): string => utf8.decode(bytes)

/** The ID of a job that was sent without a delay. */
export function formatJobId(position: Pick<JobOrigin, 'partition' | 'offset'>): string {
  return `${position.partition}-${position.offset}`
}

/** Reads a record of the main topic. Attempts in its header would be those of another queue, and are ignored. */
export function readNewJob(record: JobRecord): StoredJob {
  const { topicId, partition, offset, timestamp } = record
  const { key, value, headers, state } = readJob(record)
  const origin = { partition, offset, timestamp, topicId }
  return { key, value, headers, state: { id: state.id, dueMs: state.dueMs, origin } }
}

/** Reads a record of a delay or retry topic. Without a valid header, its state has only an ID. */
export function readJob(record: JobRecord): StoredJob {
  const { key, value, headers } = record
  const header = findHeader(headers, STATE_HEADER)
  const state = (header?.value && parseState(textOf(header.value))) ?? { id: formatJobId(record) }
  return { key, value, headers: header ? headers.filter((it) => it !== header) : headers, state }
}

export function toJobRecord(topic: string, job: StoredJob): ProducerRecord {
  const headers = [...job.headers, { key: STATE_HEADER, value: JSON.stringify(job.state) }]
  return { topic, key: job.key, value: job.value, headers }
}

/**
 * Builds a record for the topic of failed jobs. Its key names `source`, the record whose delivery failed, and not the
 * job: the tombstone that follows a manual retry must not remove the job's next failure.
 */
export function toFailedRecord(topic: string, job: StoredJob, source: JobRecord): ProducerRecord {
  const headers = [...toJobRecord(topic, job).headers!]
  if (job.key !== null) headers.push({ key: KEY_HEADER, value: job.key })
  if (job.value === null) headers.push({ key: NO_VALUE_HEADER, value: '' })
  const key = `${source.topic} ${formatJobId(source)} ${source.timestamp}`
  return { topic, partition: 0, key, value: job.value ?? '', headers }
}

/** Reads a record of the topic of failed jobs, other than a tombstone. Its timestamp is the time of the failure. */
export function readFailedJob(record: JobRecord): StoredJob {
  const { value, headers, state } = readJob(record)
  const [key, noValue] = [findHeader(headers, KEY_HEADER), findHeader(headers, NO_VALUE_HEADER)]
  return {
    key: key?.value ?? null,
    value: noValue === undefined ? value : null,
    headers: headers.filter((it) => it !== key && it !== noValue),
    state,
  }
}

export function findHeader(
  headers: readonly RecordHeader[],
  name: string,
): RecordHeader | undefined {
  return headers.findLast(({ key }) => key.length === name.length && textOf(key) === name)
}

export function toJobError(thrown: unknown): JobError {
  let stack = ''
  for (let it = thrown; isObject(it) && stack.length < STACK_LENGTH_MAX; it = it['cause']) {
    if (typeof it['stack'] !== 'string' || it['stack'] === '') break
    stack += stack === '' ? it['stack'] : `\nCaused by: ${it['stack']}`
  }
  const name = isObject(thrown) && typeof thrown['name'] === 'string' ? thrown['name'] : 'Error'
  return {
    name: name.slice(0, MESSAGE_LENGTH_MAX),
    message: describeThrown(thrown).slice(0, MESSAGE_LENGTH_MAX),
    stack: stack.slice(0, STACK_LENGTH_MAX) || undefined,
  }
}

function parseState(text: string): JobState | undefined {
  const state = tryParseObject(text)
  if (state === undefined) return undefined
  const { id, origin, dueMs = 0, attempts = 0, crashes = 0, error } = state
  const isValid =
    typeof id === 'string' &&
    [dueMs, attempts, crashes].every(isWhole) &&
    (origin === undefined || isOrigin(origin)) &&
    (error === undefined || isJobError(error))
  return isValid ? { ...state, id } : undefined
}

export function isWhole(value: unknown): value is number {
  return Number.isSafeInteger(value) && (value as number) >= 0
}

function isOrigin(value: unknown): boolean {
  if (!isObject(value)) return false
  const { partition, offset, timestamp } = value
  return isWhole(partition) && isWhole(offset) && typeof timestamp === 'number'
}

function isJobError(value: unknown): boolean {
  if (!isObject(value)) return false
  const { name, message, stack = '' } = value
  return [name, message, stack].every((it) => typeof it === 'string')
}
