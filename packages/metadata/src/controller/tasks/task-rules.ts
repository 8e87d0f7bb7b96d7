import type { Logger } from '@samsa/base'
import type { NodeConfig } from '@samsa/config'
import type { PeriodicTaskRules } from './periodic-tasks.ts'
import type { RecoveryRules } from './recovery-runner.ts'

/** Settings for fencing brokers whose heartbeats time out. */
export interface SessionExpiryRules {
  /** How long a broker's session lasts without a heartbeat (`broker.session.timeout.ms`). */
  readonly sessionTimeoutMs: number
  readonly logger: Logger
}

/** The longest delay that a timer supports. */
const EVERY_MS_MAX = 2 ** 31 - 1

/** Reads the periodic task intervals from the controller node's config. */
export function periodicTaskRules(config: Pick<NodeConfig, 'flag' | 'number'>): PeriodicTaskRules {
  const balanceMs = config.number('leader.imbalance.check.interval.seconds') * 1000
  const electMs = config.number('unclean.leader.election.interval.ms')
  const tokensMs = config.number('delegation.token.expiry.check.interval.ms')
  return {
    preferLeadersEveryMs: config.flag('auto.leader.rebalance.enable')
      ? Math.min(balanceMs, EVERY_MS_MAX)
      : undefined,
    electEveryMs: Math.min(electMs, EVERY_MS_MAX),
    idleMsMax: config.number('metadata.max.idle.interval.ms'),
    removeTokensEveryMs: Math.min(tokensMs, EVERY_MS_MAX),
  }
}

export function sessionExpiryRules(
  config: Pick<NodeConfig, 'number'>,
  logger: Logger,
): SessionExpiryRules {
  return { sessionTimeoutMs: config.number('broker.session.timeout.ms'), logger }
}

export function recoveryRules(config: Pick<NodeConfig, 'number'>, logger: Logger): RecoveryRules {
  return { timeoutMs: () => config.number('samsa.unclean.recovery.timeout.ms'), logger }
}
