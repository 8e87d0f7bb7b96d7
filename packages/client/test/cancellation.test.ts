import { NodeRandom } from '@samsa/base/node'
import { expect, test } from 'vitest'
import type { ConsumedRecord } from '../src/consumer/fetched-records.ts'
import { newRecordOf, type ProducerRecord } from '../src/producer/producer-record.ts'
import {
  CancelledJobs,
  readEnd,
  toCancellationRecord,
  toCancelledEndRecord,
} from '../src/queue/cancellation.ts'
import { createDelayedJobId, parseDelayedJobId, parsePosition } from '../src/queue/job-id.ts'

const TOPIC = 'jobs.queue.cancelled'
const DUE_MS = 1_800_000_000_000
const BASE64URL = 'ABCDEFGHIJKLMNOPQRSTUVWXYZabcdefghijklmnopqrstuvwxyz0123456789-_'
const random = new NodeRandom()

const consume = (record: ProducerRecord): ConsumedRecord =>
  ({ ...newRecordOf(record, 0), partition: record.partition }) as ConsumedRecord

const jobAt = (id: string, timestamp: number) => ({
  id,
  origin: { partition: 0, offset: 7, timestamp },
})

test("a delayed job's ID is a UUID of version 7 with its due time, and only its own topic accepts it", () => {
  const id = createDelayedJobId('emails', DUE_MS, random)
  expect(Buffer.from(id, 'base64url').toString('hex')).toMatch(/^01a3185c50007.{3}[89ab].{15}$/)
  expect(parseDelayedJobId('emails', id)).toEqual({ dueMs: DUE_MS })
  expect(parseDelayedJobId('emailz', id)).toBeUndefined()
  expect(createDelayedJobId('emails', DUE_MS, random)).not.toBe(id)
  expect(parseDelayedJobId('emails', random.uuid())).toEqual({ dueMs: undefined })
})

test('an ID with one wrong character has no due time', () => {
  const id = createDelayedJobId('emails', DUE_MS, random)
  const mistyped = id
    .split('')
    .flatMap((_, at) => BASE64URL.split('').map((it) => id.slice(0, at) + it + id.slice(at + 1)))
  const accepted = mistyped.filter((it) => parseDelayedJobId('emails', it)?.dueMs !== undefined)
  expect([...new Set(accepted)]).toEqual([id])
})

test.each(['', '0', '00-1', '0-01', '-1-1', '0-1 ', '0-1e3', `0-${'9'.repeat(20)}`])(
  '%j is no ID',
  (id) =>
    expect([parsePosition(id), parseDelayedJobId('jobs', id)]).toEqual([undefined, undefined]),
)

test('a position cancels only the job with its timestamp, and a UUID every copy of its job', () => {
  const [jobs, uuid] = [new CancelledJobs(), random.uuid()]
  const applied = [
    toCancellationRecord(TOPIC, '0-7', { timestamp: 50 }),
    toCancellationRecord(TOPIC, '0-8', { beforeMs: 50 }),
    toCancellationRecord(TOPIC, uuid, {}),
    toCancelledEndRecord(TOPIC, 'workers', jobAt('0-9', 50), 0),
    { topic: TOPIC, partition: 0, key: '0-9', value: 'no JSON' },
  ].map((record) => jobs.apply(consume(record)))
  expect(applied).toEqual(['0-7', '0-8', uuid, undefined, undefined])
  const listCancelled = (id: string) => [49, 50, 51].filter((it) => jobs.has(jobAt(id, it)))
  expect(['0-7', '0-8', uuid, '0-9'].map(listCancelled)).toEqual([[50], [49], [49, 50, 51], []])
  expect(jobs.has({ id: uuid })).toBe(true)
  jobs.clear()
  expect(jobs.has({ id: uuid })).toBe(false)
})

test('the end of a job has one key for each group, whenever it is written', () => {
  const toEnd = (groupId: string, id: string, timestamp: number, nowMs: number) =>
    toCancelledEndRecord(TOPIC, groupId, jobAt(id, timestamp), nowMs)
  const uuid = random.uuid()
  expect(toEnd('a', '0-7', 50, 1).key).toBe(toEnd('a', '0-7', 50, 2).key)
  expect(toEnd('a', '0-7', 50, 1).key).not.toBe(toEnd('b', '0-7', 50, 1).key)
  expect(toEnd('a', '0-7', 50, 1).key).not.toBe(toEnd('a', '0-7', 51, 1).key)
  expect(toEnd('a', uuid, 50, 1).key).toBe(toEnd('a', uuid, 51, 1).key)
  expect(readEnd(consume(toEnd('a', uuid, 50, 1)))).toEqual({
    type: 'cancelled',
    groupId: 'a',
    job: uuid,
  })
})
