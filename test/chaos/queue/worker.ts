/**
 * A worker process: `worker.ts queue|consumer BROKERS JOURNAL`. Sends its parent the number of jobs that it has started
 * since its last message. Exits with 1 if a job has the wrong value.
 */
import { parseHostPort } from '@samsa/base/settings'
import { isRetriable, ShareConsumer } from '@samsa/client'
import { openQueue, RejectError } from 'samsa/queue'
import { createClientOptions } from '../support/client-options.ts'
import { decideOutcome, describeJob, GROUP, jobAt, TOPIC, valueOfJob } from './jobs.ts'
import { Journal } from './journal.ts'
import { observeSessions } from './observe-sessions.ts'

const CONCURRENCY = 500
const RETRY_DELAY_MS = 10

const [kind, bootstrap, path] = process.argv.slice(2) as [string, string, string]
const brokers = bootstrap.split(',')
const journal = new Journal(path)
let unreported = 0

function runJob(job: number, value: string, deliveryCount: number) {
  if (value !== valueOfJob(job)) {
    process.stderr.write(`${describeJob(job)} has the wrong value: ${value}\n`)
    process.exit(1)
  }
  if (unreported++ === 0) {
    setImmediate(() => {
      process.send!(unreported)
      unreported = 0
    })
  }
  const outcome = decideOutcome(job, deliveryCount)
  if (outcome === 'accept') journal.addRun(job)
  return outcome
}

async function workWithQueue(): Promise<void> {
  const queue = await openQueue({
    brokers,
    topic: TOPIC,
    onError(error, job) {
      if (job === undefined) process.stderr.write(`${error.code}: ${error.message}\n`)
    },
  })
  await queue.work(
    ({ partition, offset, data, deliveryCount }) => {
      const outcome = runJob(jobAt(partition, offset), JSON.stringify(data), deliveryCount)
      if (outcome === 'reject') throw new RejectError('the job is invalid')
      if (outcome === 'release') throw new Error('the job has failed')
    },
    { group: GROUP, concurrency: CONCURRENCY, retryDelayMs: RETRY_DELAY_MS },
  )
}

/** Acquires whole batches, as Java's share consumer does by default and `samsa/queue` never does. */
async function workWithConsumer(): Promise<never> {
  const nodes = brokers.map((broker) => parseHostPort(broker)!)
  const consumer = new ShareConsumer({ ...createClientOptions(nodes, 'worker'), groupId: GROUP })
  consumer.subscribe([TOPIC])
  for (;;) {
    const records = await consumer.poll(500).catch((error: unknown) => {
      if (!isRetriable(error)) throw error
      return []
    })
    const byOutcome = Map.groupBy(records, ({ partition, offset, value, deliveryCount }) =>
      runJob(jobAt(partition, offset), Buffer.from(value ?? []).toString(), deliveryCount),
    )
    for (const [outcome, ofOutcome] of byOutcome) void consumer.acknowledge(ofOutcome, outcome)
  }
}

process.once('disconnect', () => process.exit(1))
observeSessions(journal)
await (kind === 'queue' ? workWithQueue() : workWithConsumer())
