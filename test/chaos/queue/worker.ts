/** A worker process: `worker.ts GROUP BROKERS JOURNAL`. Notifies its parent once it works, and stops on SIGTERM. */
import { appendFileSync, openSync } from 'node:fs'
import { setTimeout } from 'node:timers/promises'
import { openQueue, RejectError, RetryLaterError } from 'samsa/queue'
import { ATTEMPTS, type JobData, RETRY_DELAY_MS, TOPIC } from './jobs.ts'
import type { Entry, Result } from './journal.ts'

const CONCURRENCY = 100
const STOP_MS = 50
const SLOW_MS = 300
const TIMEOUT_MS = 600
const POSTPONED_MS = 2500

const [group, bootstrap, path] = process.argv.slice(2) as [string, string, string]
const journal = openSync(path, 'a')
const append = (...entry: Entry): void => appendFileSync(journal, `${JSON.stringify(entry)}\n`)
let runsCount = 0

async function perform({ kind, dueMs }: JobData, attempt: number): Promise<Result> {
  if (group === 'audit') return 'done'
  if (kind === 'crashing') process.kill(process.pid, 'SIGKILL')
  if (kind === 'slow' || kind === 'truncated') await setTimeout(SLOW_MS)
  if (kind === 'hanging' || (kind === 'stalling' && attempt === 1)) await new Promise(() => {})
  if (kind === 'failing' || (kind === 'flaky' && attempt < ATTEMPTS)) return 'failed'
  if (kind === 'postponed' && Date.now() < dueMs + POSTPONED_MS) return 'postponed'
  return kind === 'rejected' ? 'rejected' : 'done'
}

process.once('disconnect', () => process.exit(1))
const queue = await openQueue<JobData>({
  brokers: bootstrap.split(','),
  topic: TOPIC,
  onError: ({ code, message }) => append('report', { code, message, atMs: Date.now() }),
})
await queue.work(
  async ({ id, data, headers, deliveryCount: attempt, signal }) => {
    const run = runsCount++
    append('start', { index: data.index, id, attempt, startMs: Date.now() })
    if (JSON.stringify(headers) !== `{"index":"${data.index}"}`)
      throw new RejectError(`wrong headers: ${JSON.stringify(headers)}`)
    const end = (result: Result): void => append('end', { endMs: Date.now(), result }, run)
    signal.onabort = () => end((signal.reason as { code: Result }).code)
    const result = await perform(data, attempt)
    if (!signal.aborted) end(result)
    if (result === 'failed') throw new Error('the job has failed')
    if (result === 'rejected') throw new RejectError('the job is invalid')
    if (result === 'postponed') throw new RetryLaterError(RETRY_DELAY_MS)
  },
  {
    group,
    concurrency: CONCURRENCY,
    attempts: ATTEMPTS,
    retryDelayMs: RETRY_DELAY_MS,
    timeoutMs: TIMEOUT_MS,
  },
)
// The process must exit by itself once the queue is closed.
process.channel!.unref()
process.once('SIGTERM', () => void queue.close({ timeoutMs: STOP_MS }))
process.send!('working')
