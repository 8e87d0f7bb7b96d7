/** Workers on `samsa/queue`. They run in the test's process. */
import { join } from 'node:path'
import { setTimeout as sleep } from 'node:timers/promises'
import { pathToFileURL } from 'node:url'
import type * as queues from 'samsa/queue'
import type { Program, Start } from './program.ts'

const startWorker =
  ({ openQueue }: typeof queues, isAwaited: boolean): Start =>
  async ({ brokers, processed }) => {
    const queue = await openQueue<{ id: string }>({ brokers, topic: 'orders', onError() {} })
    // Stands for a call to another system.
    const work = (id: string): Promise<void> => sleep(100).then(() => processed(id))
    await queue.work(
      async ({ data }) => {
        if (isAwaited) await work(data.id)
        else void work(data.id)
      },
      { concurrency: 8 },
    )
    return () => queue.close()
  }

/** The first call for every fifth job fails, so that faults also meet retries. */
const startRetryingWorker =
  ({ openQueue }: typeof queues, throwsErrors: boolean): Start =>
  async ({ brokers, processed }) => {
    const queue = await openQueue<{ id: string }>({ brokers, topic: 'orders', onError() {} })
    await queue.work(
      ({ data, offset, deliveryCount }) => {
        if (offset % 5 !== 0 || deliveryCount > 1) processed(data.id)
        else if (throwsErrors) throw new Error('the other system is busy')
      },
      { concurrency: 8, retryDelayMs: 50 },
    )
    return () => queue.close()
  }

const prepareWith =
  (createStart: typeof startWorker): Program['prepare'] =>
  async (version, samsa) => {
    const library = (await import(pathToFileURL(join(samsa, 'queue.js')).href)) as typeof queues
    const start = createStart(library, version === 'corrected')
    return { input: 'orders', guarantee: 'at-least-once', start }
  }

export const queuePrograms: Readonly<Record<string, Program>> = {
  'queue-handler': {
    bug: 'The work is not awaited.',
    outcomes: ['committed-early'],
    cause: /Await the work/,
    prepare: prepareWith(startWorker),
  },
  'queue-retries': {
    bug: 'The handler swallows an error.',
    outcomes: ['committed-early'],
    cause: /or throw, if it fails/,
    prepare: prepareWith(startRetryingWorker),
  },
}
