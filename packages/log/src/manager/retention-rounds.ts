import { offset, type Offset } from '@samsa/base'
import type { LogEnvironment } from '../environment.ts'
import type { Log } from '../partition/log.ts'

/** Retention yields to the event loop after checking this many logs. */
const LOGS_PER_TURN = 64

export interface RetentionHost {
  isStopped(): boolean
  /**
   * Returns the log's high watermark, or undefined if it is not known yet. Retention skips the log until it is
   * known.
   */
  highWatermark(log: Log): Offset | undefined
}

/**
 * Applies retention to all logs round-robin, one step at a time, so that a log with much to delete does not delay
 * the others.
 */
export async function runRetentionRounds(
  environment: LogEnvironment,
  logs: Iterable<Log>,
  host: RetentionHost,
): Promise<void> {
  const due = [...logs].map((log) => ({ log, upTo: Infinity }))
  let count = 0
  // A log with more segments to delete is appended to this list during the loop, so it gets another turn.
  for (const { log, upTo } of due) {
    if (host.isStopped()) return
    if (log.isOffline || (log.sizeBytes === 0 && log.segmentCount === 1)) continue
    const highWatermark = host.highWatermark(log)
    if (highWatermark === undefined) continue
    const { clock, logger } = environment
    try {
      // Delete only up to the high watermark that the log had when this retention run started. Otherwise, with zero
      // retention, active producers could keep the run going forever.
      const end = offset(Math.min(upTo, highWatermark))
      if (await log.retentionStep(end, clock.wallMs())) due.push({ log, upTo: end })
    } catch (error) {
      // Log the failure and continue with the other logs.
      logger.log('warn', 'retention failed', { partition: log.name, error })
    }
    count += 1
    if (count % LOGS_PER_TURN === 0) await new Promise<void>((next) => clock.afterIo(next))
  }
}
