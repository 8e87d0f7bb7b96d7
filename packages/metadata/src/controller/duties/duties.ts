import type { Clock, Timer } from '@samsa/base'
import type { MetadataImage } from '../../image/image.ts'
import type { ControllerOperation } from '../controller.ts'
import { removeExpiredTokens } from '../operations/delegation-tokens.ts'
import { writeNoOp } from '../operations/no-op.ts'
import { electWhereNobodyLeads, preferLeaders } from '../operations/tend-leaders.ts'

/** How often the active controller does what nobody asks it for. */
export interface DutyRules {
  /**
   * `leader.imbalance.check.interval.seconds`; undefined where `auto.leader.rebalance.enable` is
   * false.
   */
  readonly preferLeadersEveryMs: number | undefined
  /** `unclean.leader.election.interval.ms` */
  readonly electEveryMs: number
  /** `metadata.max.idle.interval.ms`; 0 lets the log rest for ever. */
  readonly idleMsMax: number
  /** `delegation.token.expiry.check.interval.ms` */
  readonly removeTokensEveryMs: number
}

export interface DutiesOptions {
  readonly clock: Clock
  readonly rules: DutyRules
  /** When something was last written to the metadata log, on the monotonic clock. */
  lastWriteMs(): number
  /** Others replicate the metadata log, although no broker or controller of them is registered. */
  hasFollowers(): boolean
  /** Decides as for somebody who asks; `done` once that is committed, or will not be. */
  run(operation: ControllerOperation<void>, done: () => void): void
}

interface Duty {
  readonly operation: ControllerOperation<void>
  readonly everyMs: number
  /** 0 for one that begins with a look. */
  readonly firstMs: number
  /** Time that still has to pass when the timer goes off. */
  leftMs(): number
}

/**
 * What the active controller does by itself while it leads several nodes, each of it again when it is done
 * and its time has passed:
 *
 * | what | when |
 * | --- | --- |
 * | `electWhereNobodyLeads` | at once, since the controller before may have ended amid elections; then every `unclean.leader.election.interval.ms` |
 * | `preferLeaders` | every `leader.imbalance.check.interval.seconds` |
 * | `writeNoOp` | when nothing was written for `metadata.max.idle.interval.ms`: followers tell by it how far behind they are |
 * | `removeExpiredTokens` | every `delegation.token.expiry.check.interval.ms`, once there is a token; also on a node alone |
 *
 * A node alone has no other leaders to choose from and nobody who follows it, so it has no other timers.
 */
export class Duties {
  readonly #options: DutiesOptions
  readonly #timers: Map<Duty, Timer>
  #hasBegun: boolean
  #hasSeenTokens: boolean
  #isOver: boolean

  constructor(options: DutiesOptions) {
    this.#options = options
    this.#timers = new Map()
    this.#hasBegun = false
    this.#hasSeenTokens = false
    this.#isOver = false
  }

  /** Begins each duty once it has something to look after. */
  follow({ cluster, delegationTokens }: MetadataImage): void {
    if (!this.#hasSeenTokens && delegationTokens.size > 0) {
      this.#hasSeenTokens = true
      const duty = periodic(removeExpiredTokens, this.#options.rules.removeTokensEveryMs)
      this.#wait(duty, duty.firstMs)
    }
    if (this.#hasBegun) return
    const nodes = new Set([...cluster.brokers.keys(), ...cluster.controllers.keys()])
    if (nodes.size < 2 && !this.#options.hasFollowers()) return
    this.#hasBegun = true
    for (const duty of this.#duties()) this.#wait(duty, duty.firstMs)
  }

  end(): void {
    this.#isOver = true
    for (const timer of this.#timers.values()) timer.cancel()
  }

  #duties(): readonly Duty[] {
    const { preferLeadersEveryMs, electEveryMs, idleMsMax } = this.#options.rules
    const duties = [periodic(electWhereNobodyLeads, electEveryMs, 0)]
    if (preferLeadersEveryMs !== undefined) {
      duties.push(periodic(preferLeaders, preferLeadersEveryMs))
    }
    if (idleMsMax > 0) {
      const leftMs = (): number => idleMsMax - this.#idleMs()
      duties.push({ ...periodic(writeNoOp, idleMsMax), leftMs })
    }
    return duties
  }

  #idleMs(): number {
    return this.#options.clock.monotonicMs() - this.#options.lastWriteMs()
  }

  #wait(duty: Duty, delayMs: number): void {
    if (this.#isOver) return
    const timer = this.#options.clock.setTimer(delayMs, () => {
      const leftMs = duty.leftMs()
      if (leftMs > 0) this.#wait(duty, leftMs)
      else this.#options.run(duty.operation, () => this.#wait(duty, duty.everyMs))
    })
    this.#timers.set(duty, timer)
  }
}

function periodic(
  operation: ControllerOperation<void>,
  everyMs: number,
  firstMs: number = everyMs,
): Duty {
  return { operation, everyMs, firstMs, leftMs: () => 0 }
}
