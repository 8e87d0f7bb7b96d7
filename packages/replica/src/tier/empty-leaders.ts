import {
  backoffMs,
  type Clock,
  type Logger,
  type Offset,
  type Timer,
  type Wheel,
} from '@samsa/base'
import type { LogManager, PartitionLog } from '@samsa/log'
import { type BatchTools, buildEndMarker, ErrorCode, errorName } from '@samsa/protocol'
import type { LocalPartition } from '../partition/local-partition.ts'
import type { RemoteTier, SavedPartition } from './remote-tier.ts'

const RETRY_MS_MIN = 200
const RETRY_MS_MAX = 10_000
/** A wait for the metadata becomes a problem after this long. */
const PATIENCE_MS = 30_000

export interface EmptyLeadersOptions {
  readonly clock: Clock
  readonly wheel: Wheel
  readonly logger: Logger
  readonly tools: BatchTools
  readonly tier: RemoteTier
  readonly lostRecords: Pick<LogManager['lostRecords'], 'update'>
}

interface Held {
  readonly sinceMs: number
  phase: 'waiting' | 'loading' | 'writing'
  failures: number
  lastError: string | undefined
  retry: Timer | undefined
}

/**
 * Starts a leader whose disk was lost after the newest segment in remote storage. If it took appends at offset 0
 * instead, the remote segments would belong to another history and be deleted. So a tiered log without any leader
 * epoch does not lead an older partition until the remote metadata is known.
 */
export class EmptyLeaders {
  readonly #options: EmptyLeadersOptions
  readonly #held = new Map<LocalPartition, Held>()
  readonly #losses = new WeakMap<LocalPartition, string>()

  constructor(options: EmptyLeadersOptions) {
    this.#options = options
    options.tier.onChange(() => {
      for (const [partition, { phase }] of [...this.#held])
        if (phase === 'waiting') partition.onTierChange()
    })
  }

  /** Whether the log is being written, so that it can neither lead nor follow. */
  isWriting(partition: LocalPartition): boolean {
    return this.#held.get(partition)?.phase === 'writing'
  }

  /** Decides after each change of a replica whether it must not lead yet. `mayLead` says whether it otherwise would. */
  holdsBack(partition: LocalPartition, mayLead: boolean): boolean {
    const known = this.#held.get(partition)
    if (known?.phase === 'writing') return mayLead
    const hasLater =
      mayLead && isBlank(partition) && this.#options.tier.hasLaterRecords(partition.log)
    if (hasLater === false) {
      known?.retry?.cancel()
      this.#held.delete(partition)
      return false
    }
    const sinceMs = this.#options.clock.monotonicMs()
    const held = known ?? {
      sinceMs,
      phase: 'waiting',
      failures: 0,
      lastError: undefined,
      retry: undefined,
    }
    this.#held.set(partition, held)
    if (hasLater === true && held.phase === 'waiting' && held.retry === undefined)
      void this.#start(partition, held)
    return true
  }

  /** Describes why a partition is not served, or what it has lost. */
  problemOf(partition: LocalPartition): string | undefined {
    const held = this.#held.get(partition)
    if (held === undefined) return this.#losses.get(partition)
    const isLate = this.#options.clock.monotonicMs() - held.sinceMs >= PATIENCE_MS
    if (held.lastError === undefined && !isLate) return undefined
    const cause = held.lastError ?? '__remote_log_metadata or the bucket has not responded'
    return `${partition.name} is not served, because its log is empty and it cannot start from remote storage: ${cause}`
  }

  async #start(partition: LocalPartition, held: Held): Promise<void> {
    const { clock, logger, tier, wheel } = this.#options
    held.phase = 'loading'
    try {
      const saved = await tier.loadSaved(partition.log)
      if (this.#held.get(partition) !== held || wheel.isClosed) return
      held.phase = 'writing'
      if (saved !== undefined) await this.#restart(partition, saved)
    } catch (error) {
      const { message } = error as Error
      if (message !== held.lastError)
        logger.log('error', 'cannot start an empty leader from remote storage', {
          partition: partition.name,
          error,
        })
      held.lastError = message
    }
    held.phase = 'waiting'
    if (wheel.isClosed || this.#held.get(partition) !== held) return
    const delayMs = backoffMs(++held.failures, RETRY_MS_MIN, RETRY_MS_MAX)
    held.retry = wheel.schedule(clock.monotonicMs() + delayMs, () => {
      held.retry = undefined
      partition.onTierChange()
    })
    partition.onTierChange()
  }

  async #restart(partition: LocalPartition, saved: SavedPartition): Promise<void> {
    const { logger, lostRecords } = this.#options
    const { log, name } = partition
    const { highWatermark, nextOffset } = saved
    await log.tier.restart(saved)
    const aborted = await this.#abortOpenTransactions(partition)
    await lostRecords.update(name, (range) =>
      range.to <= nextOffset ? undefined : { ...range, from: Math.max(range.from, nextOffset) },
    )
    const known = highWatermark > nextOffset ? `, at least up to offset ${highWatermark - 1}` : ''
    const transactions =
      aborted.length === 0
        ? ''
        : ` The transactions that begin at offsets ${aborted.join(', ')} lost their outcome, and were aborted.`
    const loss =
      `${name} had an empty log, and was started from remote storage. Any records from offset ${nextOffset} on are ` +
      `lost${known}, and their offsets are used again.${transactions}`
    this.#losses.set(partition, `${loss} Restart the broker to clear this problem`)
    logger.log('error', loss)
  }

  /**
   * A segment is copied only once its transactions have ended, so the markers of those that are open at its end are
   * lost. Without a marker, the producer's next one would decide them.
   */
  async #abortOpenTransactions({ leaderEpoch, log }: LocalPartition): Promise<Offset[]> {
    const { clock, tools } = this.#options
    const open = log.activeProducers().filter((it) => it.currentTransactionFirstOffset >= 0)
    const firstOffsets = open.map((it) => it.currentTransactionFirstOffset)
    for (const { coordinatorEpoch, producerEpoch, producerId } of open) {
      const fields = { producerId, producerEpoch }
      const bytes = buildEndMarker(
        tools,
        'abort',
        Math.max(coordinatorEpoch, 0),
        clock.wallMs(),
        fields,
      )
      const errorCode = await new Promise<number>((resolve) => {
        log.append({ origin: 'coordinator', leaderEpoch, bytes }, (it) => resolve(it.errorCode))
      })
      if (errorCode !== ErrorCode.NONE) await startOver(log, errorCode)
    }
    if (open.length > 0) await log.flush('flush')
    return firstOffsets
  }
}

async function startOver(log: PartitionLog, errorCode: number): Promise<never> {
  await log.truncateFullyAndStartAt(log.logStartOffset)
  throw new Error(`an abort marker was rejected with ${errorName(errorCode)}`)
}

/** A partition in its first leader epoch is new, and a log that has led or fetched before has an epoch or records. */
function isBlank({ leaderEpoch, log }: LocalPartition): boolean {
  const isEmpty = log.logEndOffset === log.logStartOffset && log.latestLeaderEpoch < 0
  return log.config.isTiered && leaderEpoch > 0 && isEmpty
}
