/** A worker on `samsa/queue`. It runs in the test's process. */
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

export const queuePrograms: Readonly<Record<string, Program>> = {
  'queue-handler': {
    bug: 'The work is not awaited.',
    outcomes: ['committed-early'],
    cause: /Await the work/,
    async prepare(version, samsa) {
      const library = (await import(pathToFileURL(join(samsa, 'queue.js')).href)) as typeof queues
      const start = startWorker(library, version === 'corrected')
      return { input: 'orders', guarantee: 'at-least-once', start }
    },
  },
}
