import type { ListedJob } from '@samsa/client/queue-admin'
import type { Operation } from '../frame/operation.ts'
import { int64, object, oneOf, optional, type Shape, text } from '../frame/shape.ts'
import { viewBytes } from '../records/record-view.ts'
import type { Content } from '../records/types.ts'
import { parseOffset } from '../topics/change-topic.ts'
import type { FindInput, JobListInput, JobRow, QueueContract } from './types.ts'
import { queueFields, queuesOf, withQueue } from './user-queues.ts'

const PAGE_SIZE = 50
/** A row has all that the job's drawer shows, because a waiting or delayed job may be gone a moment later. */
const DATA_BYTES_MAX = 8192
const HEADERS_MAX = 20
const NAME_LENGTH_MAX = 250
/** Workers store no more than this, but any producer can write a job's header. */
const ERROR_LENGTH_MAX = 6000

export const jobIdShape: Shape<string> = text()

export const listJobs: Operation<QueueContract['jobs.list']> = {
  kind: 'read',
  input: object<JobListInput>({
    ...queueFields,
    status: oneOf('failed', 'delayed', 'waiting'),
    before: optional(int64()),
  }),
  async run(input, context) {
    const before = input.before === undefined ? undefined : parseOffset(input.before)
    const { jobs, total } = await withQueue(context, input, (admin, queue) =>
      admin.listJobs(queue, input.status, PAGE_SIZE + 1, before),
    )
    return { rows: jobs.slice(0, PAGE_SIZE).map(viewJob), total, hasMore: jobs.length > PAGE_SIZE }
  },
}

/** Only failed jobs are searched, because the other topics have no limit on what a search would read. */
export const findFailedJob: Operation<QueueContract['jobs.findFailed']> = {
  kind: 'read',
  input: object<FindInput>({ ...queueFields, id: jobIdShape }),
  async run(input, context) {
    const job = await queuesOf(context).searches.run(() =>
      withQueue(context, input, (admin, queue) => admin.findJob(queue, input.id, 'failed')),
    )
    return { job: job === undefined ? null : viewJob(job) }
  },
}

function viewJob(job: ListedJob): JobRow {
  const { topic, partition, offset, attempts, headers, error, mayBeFinished, isCancelled } = job
  const timeMs = job.status === 'delayed' ? job.dueMs : job.timestamp
  return {
    id: shorten(job.id),
    record: { topic, partition, offset: String(offset) },
    timeMs: timeMs === -1 ? null : timeMs,
    attempts,
    key: job.key && shorten(job.key),
    data: job.data && viewData(job.data, job.dataBytes),
    headers: headers
      .slice(0, HEADERS_MAX)
      .map(({ key, value }) => ({ key: shorten(key), value: value && shorten(value) })),
    headerCount: headers.length,
    error: error && {
      name: shorten(error.name),
      message: shorten(error.message, ERROR_LENGTH_MAX),
      stack: error.stack === undefined ? null : shorten(error.stack, ERROR_LENGTH_MAX),
    },
    mayBeFinished,
    isCancelled,
  }
}

function shorten(whole: string, lengthMax: number = NAME_LENGTH_MAX): string {
  return whole.length > lengthMax ? `${whole.slice(0, lengthMax).toWellFormed()}…` : whole
}

/** A listed job's data may end inside a character, and would then pass for binary. So only the shown part is checked. */
function viewData(data: Uint8Array, sizeBytes: number): Content {
  let end = DATA_BYTES_MAX
  while (end > DATA_BYTES_MAX - 3 && ((data[end] ?? 0) & 0xc0) === 0x80) end--
  return { ...viewBytes(data.subarray(0, end), end), sizeBytes, isTruncated: end < sizeBytes }
}
