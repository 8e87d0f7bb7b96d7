import type { ConsumedRecord } from '../consumer/fetched-records.ts'
import {
  findHeader,
  readFailedJob,
  readJob,
  readNewJob,
  type StoredJob,
  textOf,
} from '../queue/job-record.ts'
import { PROBE_HEADER } from '../queue/job.ts'
import {
  type Backlog,
  countCancelled,
  countJobs,
  type JobRange,
  type PendingJobs,
} from './backlog.ts'
import type { Cancellations } from './cancelled-index.ts'
import type { FailedIndex } from './failed-index.ts'
import type { QueueReader } from './queue-reader.ts'
import type { JobListing, JobStatus, ListedJob } from './types.ts'

const LISTED_BYTES_MAX = 64 * 1024
const SEARCH_STEP_JOBS = 10_000
/** Limits what a listing reads in one partition. Further cancelled jobs are listed. */
const SKIPPED_JOBS_MAX = 2000

type PendingStatus = Exclude<JobStatus, 'failed'>

interface FoundJob {
  readonly record: ConsumedRecord
  readonly job: StoredJob
  readonly mayBeFinished?: boolean
}

/** Merges the first jobs of every partition. Leaves out the jobs that are already counted as cancelled. */
export async function listPending(
  reader: QueueReader,
  pending: PendingJobs,
  status: PendingStatus,
  limit: number,
): Promise<JobListing> {
  const { backlog, cancellations } = pending
  const ranges = selectRanges(backlog, status)
  const total = countJobs(ranges) - (status === 'delayed' ? countCancelled(pending) : 0)
  const jobs: ListedJob[] = []
  for (const range of total > 0 ? ranges : []) {
    const lengthMax = jobs.length + limit
    let skipsLeft = backlog.delayed.includes(range) ? SKIPPED_JOBS_MAX : 0
    for await (const found of readJobs(reader, backlog, range)) {
      if (cancellations.hasDueAfter(backlog.movedUntilMs, found.job.state) && skipsLeft-- > 0)
        continue
      if (jobs.push(toListedJob(found, status, cancellations)) >= lengthMax) break
    }
    jobs.sort((one, other) => (one.dueMs ?? one.timestamp) - (other.dueMs ?? other.timestamp))
    jobs.splice(limit)
  }
  return { jobs, total }
}

export async function findPending(
  reader: QueueReader,
  { backlog, cancellations }: PendingJobs,
  status: PendingStatus,
  id: string,
): Promise<ListedJob | undefined> {
  for (const range of selectRanges(backlog, status))
    for await (const found of readJobs(reader, backlog, range))
      if (found.job.state.id === id) return toListedJob(found, status, cancellations, Infinity)
  return undefined
}

export async function listFailed(
  index: FailedIndex,
  cancellations: Cancellations,
  limit: number,
  beforeOffset: number | undefined,
): Promise<JobListing> {
  const offsets = index.listOffsets(beforeOffset)
  const jobs: ListedJob[] = []
  for await (const records of index.read(offsets.slice(-limit)))
    for (const record of records)
      jobs.push(toListedJob({ record, job: readFailedJob(record) }, 'failed', cancellations))
  return { jobs: jobs.reverse(), total: index.count }
}

/** Begins with the newest failures, which are the ones that users look for most. */
export async function findFailed(
  index: FailedIndex,
  cancellations: Cancellations,
  id: string,
): Promise<ListedJob | undefined> {
  const offsets = index.listOffsets()
  for (let end = offsets.length; end > 0; end -= SEARCH_STEP_JOBS) {
    let record: ConsumedRecord | undefined
    for await (const records of index.read(offsets.slice(Math.max(0, end - SEARCH_STEP_JOBS), end)))
      record = records.findLast((it) => readJob(it).state.id === id) ?? record
    if (record !== undefined)
      return toListedJob({ record, job: readFailedJob(record) }, 'failed', cancellations, Infinity)
  }
  return undefined
}

/** Retries come first, because the main topic may still show the finished record of a job that is being retried. */
function selectRanges(
  { main, retry, delayed, backoff }: Backlog,
  status: PendingStatus,
): readonly JobRange[] {
  const ranges = status === 'waiting' ? [...retry, ...main] : [...backoff, ...delayed]
  return ranges.filter(({ count }) => count > 0)
}

async function* readJobs(
  reader: QueueReader,
  backlog: Backlog,
  range: JobRange,
): AsyncGenerator<FoundJob, void> {
  const read = backlog.main.includes(range) ? readNewJob : readJob
  const hasFinished = range.count < range.end - range.start
  for await (const { records } of reader.readRange(range)) {
    for (const record of records) {
      if (findHeader(record.headers, PROBE_HEADER) !== undefined) continue
      yield { record, job: read(record), mayBeFinished: hasFinished && record.offset > range.start }
    }
  }
}

/** Copies the job, so that it does not keep its Fetch response in memory. */
function toListedJob(
  { record, job, mayBeFinished = false }: FoundJob,
  status: JobStatus,
  cancellations: Cancellations,
  bytesMax: number = LISTED_BYTES_MAX,
): ListedJob {
  const { topic, partition, offset, timestamp } = record
  const { id, attempts = 0, dueMs = null, error = null } = job.state
  const toText = (bytes: Uint8Array): string => textOf(bytes.subarray(0, bytesMax))
  return {
    id,
    status,
    topic,
    partition,
    offset,
    timestamp,
    key: job.key && toText(job.key),
    data: job.value && new Uint8Array(job.value.subarray(0, bytesMax)),
    dataBytes: job.value?.length ?? 0,
    headers: job.headers.map(({ key, value }) => ({
      key: toText(key),
      value: value && toText(value),
    })),
    attempts,
    dueMs: status === 'delayed' ? dueMs : null,
    error,
    mayBeFinished,
    isCancelled: cancellations.has(job.state),
  }
}
