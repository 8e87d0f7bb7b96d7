import type { Timer, Wheel } from '@samsa/base'
import type { SharePartitionId } from '@samsa/coordinator'
import type { UnfinishedRange, UnfinishedReason } from '@samsa/protocol'
import type { BrokerChannelOptions } from '../channel/broker-channel.ts'

const LOG_INTERVAL_MS = 10_000
const RANGES_LOGGED_MAX = 20
/** Above this, the total that has not changed for the longest time is dropped, which is probably a deleted group's. */
const TOTALS_MAX = 10_000

/** The records of one topic that have left one group for one reason, since the broker started. */
export interface UnfinishedTotal {
  readonly group: string
  readonly topic: string
  readonly reason: UnfinishedReason
  count: number
}

interface Report extends UnfinishedTotal {
  loggedCount: number
  nextLogMs: number
  /** The first of the ranges that are not logged yet, and the number of their records. */
  ranges: { readonly partition: number; readonly firstOffset: number; lastOffset: number }[]
  listedCount: number
  timer: Timer | undefined
}

/**
 * Logs and counts the records that leave share groups unfinished. A group, topic and reason get at most one line in ten
 * seconds, which counts all records since the line before.
 */
export class UnfinishedReports {
  readonly #options: Pick<BrokerChannelOptions, 'clock' | 'image' | 'logger'>
  readonly #wheel: Wheel
  readonly #reports = new Map<string, Report>()

  constructor(options: Pick<BrokerChannelOptions, 'clock' | 'image' | 'logger'>, wheel: Wheel) {
    this.#options = options
    this.#wheel = wheel
  }

  get totals(): readonly UnfinishedTotal[] {
    return [...this.#reports.values()]
  }

  add({ groupId, topicId, partition }: SharePartitionId, range: UnfinishedRange): void {
    const { reason, count, firstOffset, lastOffset } = range
    const topic = this.#options.image().topics.byId(topicId)?.name ?? topicId
    const report = this.#findOrCreate(groupId, topic, reason)
    const last = report.ranges.findLast((it) => it.partition === partition)
    const isAdjacent = last?.lastOffset === firstOffset - 1
    report.count += count
    if (isAdjacent || report.ranges.length < RANGES_LOGGED_MAX) {
      report.listedCount += count
      if (isAdjacent) last.lastOffset = lastOffset
      else report.ranges.push({ partition, firstOffset, lastOffset })
    }
    if (this.#wheel.isClosed) return this.#log(report)
    const dueMs = Math.max(report.nextLogMs, this.#options.clock.monotonicMs())
    report.timer ??= this.#wheel.schedule(dueMs, () => this.#log(report))
  }

  /** Logs the records that are still waiting for their line. */
  close(): void {
    for (const report of this.#reports.values()) if (report.timer !== undefined) this.#log(report)
  }

  #findOrCreate(group: string, topic: string, reason: UnfinishedReason): Report {
    const key = `${reason} ${topic} ${group}`
    const report = this.#reports.get(key) ?? {
      group,
      topic,
      reason,
      count: 0,
      loggedCount: 0,
      nextLogMs: 0,
      ranges: [],
      listedCount: 0,
      timer: undefined,
    }
    this.#reports.delete(key)
    this.#reports.set(key, report)
    if (this.#reports.size > TOTALS_MAX) this.#reports.delete(this.#reports.keys().next().value!)
    return report
  }

  #log(report: Report): void {
    const { clock, logger } = this.#options
    const { group, topic, reason, listedCount } = report
    const count = report.count - report.loggedCount
    const ranges = report.ranges.map(
      ({ partition, firstOffset, lastOffset }) =>
        `${firstOffset}${lastOffset > firstOffset ? `-${lastOffset}` : ''} of ${topic}-${partition}`,
    )
    const more = count > listedCount ? ` and ${count - listedCount} more` : ''
    const fields = { group, reason, count, offsets: ranges.join(', ') + more }
    logger.log('warn', 'records left a share group unfinished', fields)
    report.timer?.cancel()
    report.timer = undefined
    report.loggedCount = report.count
    report.nextLogMs = clock.monotonicMs() + LOG_INTERVAL_MS
    report.ranges = []
    report.listedCount = 0
  }
}
