import { sleep } from '@samsa/base'
import { type Finding, FindingError, notRun } from './finding.ts'
import type { SeedOptions, SeedParts } from './seed-parts.ts'
import { BURST_RECORDS } from './traffic.ts'

const POLL_MS = 10
const BURST_INTERVAL_MS = 60
const NOTICE_INTERVAL_MS = 10_000
/** By default, clients commit and heartbeat at least every 5 s. */
const CLIENT_INTERVAL_MS_MAX = 7000

/** The waits of a seed. During each, records keep flowing and the guarantee is checked. */
export class Waiter {
  isWriting: boolean = false
  readonly #parts: SeedParts
  readonly #options: SeedOptions
  #nextBurstMs = 0

  constructor(parts: SeedParts, options: SeedOptions) {
    this.#parts = parts
    this.#options = options
  }

  /**
   * Waits for a condition, which gets the time since the last progress. Fails if the application finishes none of the
   * records that matter for the test's timeout. Later records do not count, or one stuck partition would never fail.
   */
  async until(
    what: string,
    isDone: (stalledMs: number) => boolean | Promise<boolean>,
    describeTimeout: () => Finding,
  ): Promise<void> {
    const { clock, log, seed, settings } = this.#options
    const { workload } = this.#parts.targets
    const count = workload.records.length + BURST_RECORDS
    let done = workload.countDone(count)
    let sinceMs = clock.monotonicMs()
    let notices = 0
    while (!(await isDone(clock.monotonicMs() - sinceMs))) {
      await this.#pause()
      const [nowMs, before] = [clock.monotonicMs(), done]
      // A listing may lose rows and show them again, which is no progress.
      done = Math.max(done, workload.countDone(count))
      if (done > before) [sinceMs, notices] = [nowMs, 0]
      if (nowMs - sinceMs > settings.timeoutMs) throw new FindingError(describeTimeout())
      if (nowMs - sinceMs > (notices + 1) * NOTICE_INTERVAL_MS)
        log(`seed ${seed}: waiting ${(++notices * NOTICE_INTERVAL_MS) / 1000} s for ${what}`)
    }
  }

  /** Waits for something that a client does periodically, and gives up if this client does not. */
  async untilClientActs(isDone: () => boolean): Promise<void> {
    const { clock } = this.#options
    const endMs = clock.monotonicMs() + CLIENT_INTERVAL_MS_MAX
    while (!isDone() && clock.monotonicMs() < endMs) await this.#pause()
  }

  /** Waits for a fault to end, which may take a restart of the cluster or of the application. */
  async untilFaultEnds(fault: string): Promise<void> {
    const { clock, log, seed, settings } = this.#options
    const waitMsMax = settings.kafka.timeoutMs + settings.timeoutMs
    const startMs = clock.monotonicMs()
    const ended = this.#parts.injector.settle().then(() => true)
    for (let notices = 0; !(await Promise.race([ended, this.#pause().then(() => false)]));) {
      const waitedMs = clock.monotonicMs() - startMs
      if (waitedMs > waitMsMax) throw notRun(`The fault ${fault} did not end in ${waitMsMax} ms.`)
      if (waitedMs > (notices + 1) * NOTICE_INTERVAL_MS)
        log(
          `seed ${seed}: waiting ${(++notices * NOTICE_INTERVAL_MS) / 1000} s for ${fault} to end`,
        )
    }
  }

  checkGuarantee(): void {
    const finding = this.#parts.finding ?? this.#parts.targets.workload.findViolation()
    if (finding !== undefined) throw new FindingError(finding)
  }

  async #pause(): Promise<void> {
    const { clock } = this.#options
    await sleep(clock, POLL_MS)
    this.checkGuarantee()
    if (!this.isWriting || clock.monotonicMs() < this.#nextBurstMs) return
    this.#nextBurstMs = clock.monotonicMs() + BURST_INTERVAL_MS
    this.#parts.traffic.writeBurst()
  }
}
