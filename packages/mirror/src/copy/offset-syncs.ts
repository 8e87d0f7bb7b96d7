import { LogThrottle, partitionNameOf } from '@samsa/base'
import { Producer } from '@samsa/client'
import { encodeOffsetSync, type OffsetSync } from '../flow/formats.ts'
import type { CopyTask } from './copy-task.ts'

/**
 * How often all pending offset syncs are sent. In between, a partition gets a new one only if it has advanced by
 * `offset.lag.max`, so that a slow topic does not cause an offset sync for every record.
 */
const DELAY_MS = 10_000
const CLOSE_MS_MAX = 1000
const WARNING_INTERVAL_MS = 600_000

/**
 * Writes the offset syncs with which Apache's MirrorCheckpointConnector translates group offsets. Copying never waits
 * for these writes, because a missing offset sync makes the translation less precise, but not wrong.
 */
export class OffsetSyncWriter {
  readonly #task: CopyTask
  readonly #warnings: LogThrottle
  readonly #pending = new Map<string, OffsetSync>()
  readonly #lastSent = new Map<string, OffsetSync>()
  #producer: Producer | undefined
  #sending: Promise<void> | undefined
  #closing: Promise<void> | undefined
  #allDueMs = 0

  constructor(task: CopyTask) {
    this.#task = task
    this.#warnings = new LogThrottle(task.clock, WARNING_INTERVAL_MS)
  }

  add(sync: OffsetSync): void {
    this.#pending.set(partitionNameOf(sync), sync)
  }

  /** Sends the offset syncs that are due, unless earlier ones are still in flight. */
  sendDue(): void {
    if (this.#pending.size === 0 || this.#sending !== undefined || this.#closing !== undefined)
      return
    const { clock, context } = this.#task
    const isAllDue = clock.monotonicMs() >= this.#allDueMs
    if (isAllDue) this.#allDueMs = clock.monotonicMs() + DELAY_MS
    const lagMax = isAllDue ? 0 : context.config['offset.lag.max']
    this.#sending = this.#send(lagMax).finally(() => (this.#sending = undefined))
  }

  close(): Promise<void> {
    return (this.#closing ??= this.#close())
  }

  async #close(): Promise<void> {
    const timer = this.#task.clock.setTimer(CLOSE_MS_MAX, () => this.#producer?.abort())
    await Promise.all([this.#sending, this.#send(0)])
    timer.cancel()
    this.#producer?.abort()
  }

  async #send(lagMax: number): Promise<void> {
    const { context, flow } = this.#task
    const due = [...this.#pending].filter(([name, { downstream }]) => {
      const last = this.#lastSent.get(name)
      return last === undefined || Math.abs(downstream - last.downstream) >= lagMax
    })
    if (due.length === 0) return
    for (const [name, sync] of due) {
      this.#pending.delete(name)
      this.#lastSent.set(name, sync)
    }
    const isOnSource = context.config['offset-syncs.topic.location'] === 'source'
    const [cluster, other] = isOnSource ? [flow.source, flow.target] : [flow.target, flow.source]
    const topic = flow.policy.offsetSyncsTopic(other.alias)
    try {
      this.#producer ??= new Producer(cluster.clients.producer)
      await this.#producer.sendAll(
        due.map(([, sync]) => ({ topic, partition: 0, ...encodeOffsetSync(sync) })),
      )
    } catch (error) {
      if (this.#closing !== undefined || !this.#warnings.take(topic)) return
      const what = `cannot write offset syncs to ${topic} on ${cluster.alias}, but copying continues`
      context.logger.log('warn', `${what}: ${(error as Error).message}`)
    }
  }
}
