import { type Clock, type Logger, LogThrottle } from '@samsa/base'
import { ErrorCode } from '@samsa/protocol'

const LOG_INTERVAL_MS = 60_000

/**
 * Logs why a topic cannot be auto-created, at most once a minute per topic, because clients retry ten times a
 * second.
 */
export class TopicCreationFailureLog {
  readonly #logger: Pick<Logger, 'log'>
  readonly #throttle: LogThrottle

  constructor(clock: Clock, logger: Pick<Logger, 'log'>) {
    this.#logger = logger
    this.#throttle = new LogThrottle(clock, LOG_INTERVAL_MS)
  }

  report(
    topic: string,
    errorCode: number,
    errorMessage: string | null,
    replicationFactorKey: string,
  ): void {
    if (!this.#throttle.take(topic)) return
    const advice =
      errorCode === ErrorCode.INVALID_REPLICATION_FACTOR
        ? { advice: `start more brokers, or lower ${replicationFactorKey}` }
        : {}
    const fields = { topic, errorCode, errorMessage, ...advice }
    this.#logger.log('warn', 'failed to auto-create topic', fields)
  }
}
