import { offset, type Offset } from '@samsa/base'
import type { LogEnvironment } from '../environment.ts'
import type { Log } from '../partition/log.ts'

/** Other work is let in after so many logs. */
const LOGS_PER_TURN = 64

export interface RetentionHost {
  isStopped(): boolean
  /** Undefined: not known yet, and the log is left alone. */
  highWatermark(log: Log): Offset | undefined
}

/** Retention of all logs, in rounds of one step each: a log with much to delete keeps no other waiting. */
export async function runRetentionRounds(
  environment: LogEnvironment,
  logs: Iterable<Log>,
  host: RetentionHost,
): Promise<void> {
  const due = [...logs].map((log) => ({ log, upTo: Infinity }))
  let count = 0
  // A log with more to delete goes to the back of `due`, and the loop comes to it again.
  for (const { log, upTo } of due) {
    if (host.isStopped()) return
    if (log.isOffline || (log.sizeBytes === 0 && log.segmentCount === 1)) continue
    const highWatermark = host.highWatermark(log)
    if (highWatermark === undefined) continue
    const { clock, logger } = environment
    try {
      // Not beyond the first step's: producers would keep a log that retains nothing rolling for ever.
      const end = offset(Math.min(upTo, highWatermark))
      if (await log.retentionStep(end, clock.wallMs())) due.push({ log, upTo: end })
    } catch (error) {
      // The others' turn comes all the same.
      logger.log('warn', 'retention failed', { partition: log.name, error })
    }
    count += 1
    if (count % LOGS_PER_TURN === 0) await new Promise<void>((next) => clock.afterIo(next))
  }
}
