import { nameQueueTopics } from '../queue/queue-topics.ts'
import { type Backlog, countJobs, readBacklog } from './backlog.ts'
import { FailedIndex } from './failed-index.ts'
import { QueueReader } from './queue-reader.ts'
import type { QueueAdminOptions, QueueCounts, QueueRef } from './types.ts'

/**
 * The part of `QueueAdmin` that `samsa/queue` and `samsa/testing` need. It has no timers between calls. Topics that do not
 * exist have no jobs, and other failures reject with `ClientError`.
 */
export class QueueCounter {
  protected readonly reader: QueueReader
  readonly #indexes = new Map<string, FailedIndex>()
  readonly #failedJobsMax: number | undefined

  constructor(options: QueueAdminOptions) {
    this.#failedJobsMax = options.failedJobsMax
    this.reader = new QueueReader(options)
  }

  async count(queue: QueueRef): Promise<QueueCounts> {
    // The failed jobs are read last, so that a job that fails during the call is not missed.
    return toCounts(await readBacklog(this.reader, queue), await this.readFailed(queue))
  }

  /** Counts the jobs that have reached the main topic, and are neither done nor given up. */
  async countUnfinished(queue: QueueRef): Promise<number> {
    const { main, backoff, retry } = await readBacklog(this.reader, queue)
    return countJobs(main, backoff, retry)
  }

  close(): void {
    this.reader.close()
    this.#indexes.clear()
  }

  protected async readFailed({ topic, groupId }: QueueRef): Promise<FailedIndex> {
    for (const [name, { isExpired }] of this.#indexes) if (isExpired) this.#indexes.delete(name)
    const name = nameQueueTopics(topic, groupId).failed
    const index = this.#indexes.get(name) ?? new FailedIndex(this.reader, name, this.#failedJobsMax)
    this.#indexes.set(name, index)
    try {
      await index.refresh()
    } finally {
      if (index.topicId === undefined) this.#indexes.delete(name)
    }
    return index
  }
}

export function toCounts(
  { main, retry, delayed, backoff }: Backlog,
  failed: FailedIndex,
): QueueCounts {
  return {
    waiting: countJobs(main, retry),
    delayed: countJobs(delayed, backoff),
    failed: failed.count,
  }
}
