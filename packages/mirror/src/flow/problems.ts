import { backoffMs } from '@samsa/base'
import { ClientError } from '@samsa/client'
import { builtInContextOf, type ConnectorContext } from '@samsa/connect/api'

const SHOWN_MAX = 10
const RETRY_MS_MIN = 1000
const RETRY_MS_MAX = 10_000

/** The current problems of a connector that keeps running. Each is logged once, and shown in its status. */
export class Problems {
  readonly #context: ConnectorContext<unknown>
  readonly #byDuty = new Map<string, ReadonlySet<string>>()
  #shown = '[]'

  constructor(context: ConnectorContext<unknown>) {
    this.#context = context
    // Reporting an empty list of warnings makes the worker show the connector as RUNNING now. Otherwise that would wait
    // for the first task configs, which a cluster outage can delay.
    builtInContextOf(context).reportWarnings([])
  }

  /** Replaces the warnings that the connector's status shows for one periodic job, such as "sync ACLs". */
  set(duty: string, messages: readonly string[]): void {
    const { logger } = this.#context
    const old = this.#byDuty.get(duty)
    const current = new Set(messages)
    for (const message of current) if (old?.has(message) !== true) logger.log('warn', message)
    if (old?.size && current.size === 0) logger.log('info', `can ${duty} again`)
    this.#byDuty.set(duty, current)
    const all = [...this.#byDuty.values()].flatMap((each) => [...each])
    const shown = all.slice(0, SHOWN_MAX)
    if (all.length > SHOWN_MAX) shown.push(`The log has ${all.length - SHOWN_MAX} more warnings.`)
    if (JSON.stringify(shown) === this.#shown) return
    this.#shown = JSON.stringify(shown)
    builtInContextOf(this.#context).reportWarnings(shown)
  }

  /**
   * Runs a periodic job, such as the ACL sync, and shows its warnings in the connector's status. A Kafka client error
   * also becomes a warning and does not fail the connector, because even an authentication failure may be temporary.
   */
  async attempt(
    duty: string,
    run: () => Promise<readonly string[]>,
  ): Promise<'done' | 'partly done' | 'failed'> {
    try {
      const messages = await run()
      this.set(duty, messages)
      return messages.length === 0 ? 'done' : 'partly done'
    } catch (error) {
      if (!(error instanceof ClientError)) throw error
      if (!this.#context.signal.aborted)
        this.set(duty, [`cannot ${duty}, and will try again: ${error.message}`])
      return 'failed'
    }
  }
}

/**
 * Returns the backoff before a connector's periodic job is retried. A job that finished with warnings, such as a
 * missing ACL, usually needs an administrator, so it backs off further than one that failed in an outage.
 */
export function retryMsOf(result: 'partly done' | 'failed', attemptsCount: number): number {
  const delayMsMax = result === 'failed' ? RETRY_MS_MAX : 6 * RETRY_MS_MAX
  return backoffMs(attemptsCount + 1, RETRY_MS_MIN, delayMsMax)
}
