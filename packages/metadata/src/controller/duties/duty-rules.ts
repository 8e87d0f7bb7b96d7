import type { Logger } from '@samsa/base'
import type { NodeConfig } from '@samsa/config'
import type { DutyRules } from './duties.ts'
import type { RecoveryRules } from './recovery-runner.ts'

/** When brokers are fenced because they keep silent. */
export interface SilenceRules {
  /** `broker.session.timeout.ms` */
  readonly sessionTimeoutMs: number
  readonly logger: Logger
}

/** Longest time that a timer takes. */
const EVERY_MS_MAX = 2 ** 31 - 1

/** As the controller's node is configured. */
export function dutyRules(config: Pick<NodeConfig, 'flag' | 'number'>): DutyRules {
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

export function silenceRules(config: Pick<NodeConfig, 'number'>, logger: Logger): SilenceRules {
  return { sessionTimeoutMs: config.number('broker.session.timeout.ms'), logger }
}

export function recoveryRules(config: Pick<NodeConfig, 'number'>, logger: Logger): RecoveryRules {
  return { timeoutMs: () => config.number('samsa.unclean.recovery.timeout.ms'), logger }
}
