import type { Timer } from '@samsa/base'
import { hasStatus, httpStatus, KubeError } from '../kube/kube-error.ts'
import { keyOf } from '../kube/objects.ts'
import type { Controller, OperatorContext } from './context.ts'
import { LeaseClaim, type LeaseSettings } from './lease.ts'
import { messageOf } from './message-of.ts'

/** A request that hangs must leave time for others before the renewal is overdue. */
const ATTEMPTS_PER_RENEWAL = 4

/** Runs a controller while this process holds the lease. It leads once: after a loss the process has to end. */
export class LeaderElection {
  /** Resolves when the lead is lost. Passes may still be running, and must be kept from writing at once. */
  readonly lost: Promise<Error>
  readonly #context: OperatorContext
  readonly #settings: LeaseSettings
  readonly #claim: LeaseClaim
  readonly #lead: () => Controller
  #onLost: (error: Error) => void = () => {}
  #controller: Controller | undefined
  #holder: string | undefined
  #attempt: Promise<void>
  #startedAttempts = 0
  /** The number of the newest attempt that has learned who holds the lease. */
  #answeredAttempt = 0
  #retry: Timer | undefined
  #deadline: Timer | undefined
  #state: 'running' | 'stopping' | 'ended' | 'lost' = 'running'

  constructor(context: OperatorContext, settings: LeaseSettings, lead: () => Controller) {
    this.#context = context
    this.#settings = settings
    this.#claim = new LeaseClaim(context.api, context.clock, settings)
    this.#lead = lead
    this.lost = new Promise((resolve) => (this.#onLost = resolve))
    this.#attempt = this.#try()
  }

  /** It has seen that another leads. */
  get isStandingBy(): boolean {
    return this.#controller === undefined && this.#holder !== undefined
  }

  /** The lease is renewed until the last pass has ended, and released then. */
  async stop(): Promise<void> {
    if (this.#state === 'running') this.#state = 'stopping'
    await this.#controller?.stop()
    if (this.#state === 'lost') return
    this.#end('ended')
    await this.#attempt
    await this.#claim.release().catch((error: unknown) => this.#warn('release', error))
  }

  #isOver(): boolean {
    return this.#state === 'ended' || this.#state === 'lost'
  }

  async #try(): Promise<void> {
    const { clock } = this.#context
    const { identity, renewMsMax, retryMs } = this.#settings
    // Others may see the write from now on, however late its answer comes.
    const untilMs = clock.monotonicMs() + renewMsMax
    const attempt = ++this.#startedAttempts
    // A slow attempt is not abandoned: it may be the first to succeed.
    this.#retryAfter(Math.max(retryMs, Math.floor(renewMsMax / ATTEMPTS_PER_RENEWAL)))
    const holder = await this.#claim.claim().catch((error: unknown) => {
      if (!hasStatus(error, httpStatus.conflict)) this.#warn('take or renew', error)
    })
    if (this.#isOver() || attempt < this.#answeredAttempt) return
    if (holder !== undefined) this.#answeredAttempt = attempt
    if (holder === identity) this.#hold(untilMs - clock.monotonicMs())
    else if (holder !== undefined) this.#follow(holder)
    if (!this.#isOver() && attempt === this.#startedAttempts) this.#retryAfter(retryMs)
  }

  #retryAfter(ms: number): void {
    this.#retry?.cancel()
    this.#retry = this.#context.clock.setTimer(ms, () => void (this.#attempt = this.#try()))
  }

  #hold(leftMs: number): void {
    if (leftMs <= 0) return
    const { clock, logger } = this.#context
    const { identity, renewMsMax } = this.#settings
    this.#deadline?.cancel()
    this.#deadline = clock.setTimer(Math.floor(leftMs), () =>
      this.#lose(`was not renewed within ${renewMsMax} ms`),
    )
    if (this.#controller !== undefined || this.#state !== 'running') return
    logger.log('info', 'leading', { identity })
    this.#controller = this.#lead()
  }

  #follow(holder: string): void {
    if (this.#controller !== undefined) return this.#lose(`is now held by ${holder}`)
    if (holder !== this.#holder) this.#context.logger.log('info', 'standing by', { leader: holder })
    this.#holder = holder
  }

  #lose(why: string): void {
    this.#end('lost')
    const message = `the Lease ${keyOf(this.#settings)} ${why}, so this operator leads no longer.`
    this.#onLost(new KubeError(httpStatus.none, message))
  }

  #end(state: 'ended' | 'lost'): void {
    this.#state = state
    this.#retry?.cancel()
    this.#deadline?.cancel()
  }

  #warn(verb: string, error: unknown): void {
    const reason = messageOf(error)
    this.#context.logger.log('warn', `cannot ${verb} the Lease`, { reason })
  }
}
