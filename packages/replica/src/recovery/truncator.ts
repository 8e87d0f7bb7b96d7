import type { Logger, NodeId, Offset, Uuid } from '@samsa/base'
import type { PartitionLog } from '@samsa/log'
import type { FollowedPartition } from '../follower/followers.ts'
import type { KeptRecords, TruncatedRecords } from './truncated-records.ts'

export interface TruncatorOptions {
  readonly logger: Logger
  readonly kept: Pick<TruncatedRecords, 'keep'>
  /** The partitions that had an unclean leader election since this broker was last in their ISR. */
  readonly uncleanElections: { has(topicId: Uuid, partition: number): boolean }
}

/**
 * Truncates followers' logs to match their leaders'. After a clean failover, this removes only records that were
 * never acknowledged to an acks=all producer. Otherwise acknowledged records may be lost, so they are saved to a
 * file first and the truncation is logged as an error. The follower's high watermark alone cannot distinguish the
 * two cases, because after a crash it is restored from a checkpoint that is seconds old.
 */
export class Truncator {
  /** Number of truncations since the broker started that may have removed acknowledged records. */
  lossyCount = 0
  readonly #options: TruncatorOptions
  readonly #truncating = new Set<PartitionLog>()

  constructor(options: TruncatorOptions) {
    this.#options = options
  }

  /** Whether a log may still have records that are saved to a file, and about to be removed. */
  isTruncating(log: PartitionLog): boolean {
    return this.#truncating.has(log)
  }

  /**
   * Truncates a follower's log to the given offset. If the records to be removed may have been acknowledged, they
   * are first saved to a file. If the operation is cancelled while they are being saved, the log stays unchanged.
   * Rejects with the same errors as `truncateTo`.
   */
  async truncate(
    {
      log,
      topicId,
      partition,
      highWatermark,
    }: Pick<FollowedPartition, 'highWatermark' | 'log' | 'partition' | 'topicId'>,
    at: Offset,
    leader: NodeId,
    isCancelled: () => boolean,
  ): Promise<void> {
    const { kept, logger, uncleanElections } = this.#options
    const { localLogStartOffset, logEndOffset: from } = log
    const removesRecords = Math.max(at, localLogStartOffset) < from
    const mayBeLossy =
      removesRecords && (at < highWatermark || uncleanElections.has(topicId, partition))
    let copy: KeptRecords | undefined
    this.#truncating.add(log)
    try {
      copy = mayBeLossy ? await kept.keep(log, at, isCancelled) : undefined
      if (mayBeLossy && copy === undefined && isCancelled()) return
      await log.truncateTo(at)
    } finally {
      this.#truncating.delete(log)
    }
    const fields = { partition: log.name, leader, from, to: log.logEndOffset, highWatermark }
    if (mayBeLossy) {
      this.lossyCount++
      const message = `truncated log to match leader, which may have removed acknowledged records. ${describeCopy(copy, from)}`
      logger.log('error', message, fields)
    } else if (fields.to !== from) logger.log('info', 'truncated log to match leader', fields)
  }
}

function describeCopy(copy: KeptRecords | undefined, logEndOffset: Offset): string {
  if (copy === undefined) return 'The truncated records could not be saved to a file'
  const which = copy.endOffset < logEndOffset ? `Those before offset ${copy.endOffset}` : 'They'
  return `${which} are kept; read them with: samsa dump --records ${copy.path}`
}
