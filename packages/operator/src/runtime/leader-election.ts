import { messageOf, type Timer } from '@samsa/base'
import { hasStatus, httpStatus, KubeError } from '../kube/kube-error.ts'
import { keyOf } from '../kube/objects.ts'
import type { ResourceController, OperatorContext } from './context.ts'
import { LeaseClaim, type LeaseSettings } from './lease.ts'

/**
 * The number of attempts to renew the Lease within one renew deadline, so that one hanging request leaves time for
 * others.
 */
const ATTEMPTS_PER_RENEWAL = 4

/**
 * Runs a Kubernetes controller while this process holds the leader election Lease. After losing leadership, the
 * process must exit.
 */
export class LeaderElection {
  /**
   * Resolves when this operator replica loses leadership. Reconciliations may still be running, and the caller must
   * stop their writes immediately.
   */
  readonly lost: Promise<Error>
  readonly #context: OperatorContext
  readonly #settings: LeaseSettings
  readonly #claim: LeaseClaim
  readonly #lead: () => ResourceController
  #onLost: (error: Error) => void = () => {}
  #controller: ResourceController | undefined
  #holder: string | undefined
  #attempt: Promise<void>
  #startedAttempts = 0
  /** Attempts to acquire or renew the Lease are numbered. This is the latest one that learned who holds the Lease. */
  #latestResolvedAttempt = 0
  #retry: Timer | undefined
  #deadline: Timer | undefined
  #state: 'running' | 'stopping' | 'ended' | 'lost' = 'running'

  constructor(context: OperatorContext, settings: LeaseSettings, lead: () => ResourceController) {
    this.#context = context
    this.#settings = settings
    this.#claim = new LeaseClaim(context.api, context.clock, settings)
    this.#lead = lead
    this.lost = new Promise((resolve) => (this.#onLost = resolve))
    this.#attempt = this.#try()
  }

  /** Whether this operator replica is on standby, having seen another replica hold the Lease. */
  get isStandingBy(): boolean {
    return this.#controller === undefined && this.#holder !== undefined
  }

  /**
   * Stops the Kubernetes controller, renewing the Lease until its last reconciliation has finished, and then
   * releases the Lease.
   */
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
    // Measure the Lease deadline from before the request, because other replicas may see the write long before its
    // response arrives.
    const untilMs = clock.monotonicMs() + renewMsMax
    const attempt = ++this.#startedAttempts
    // Schedule the next attempt to claim the Lease now, in case this one hangs. This attempt is not cancelled,
    // because it may still succeed first.
    this.#retryAfter(Math.max(retryMs, Math.floor(renewMsMax / ATTEMPTS_PER_RENEWAL)))
    const holder = await this.#claim.claim().catch((error: unknown) => {
      if (!hasStatus(error, httpStatus.conflict)) this.#warn('acquire or renew', error)
    })
    if (this.#isOver() || attempt < this.#latestResolvedAttempt) return
    if (holder !== undefined) this.#latestResolvedAttempt = attempt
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
    const message = `lost leadership: Lease ${keyOf(this.#settings)} ${why}.`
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
