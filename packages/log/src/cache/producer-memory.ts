/**
 * Keeps the producer entries of all partitions within the node's `producers` account (ADR 0053).
 *
 * | usage | action |
 * | --- | --- |
 * | above 70 % | The entries that have been idle longest are evicted, if their producers can no longer be retrying. |
 * | above 75 % | A leader refuses new producers of the clients that create the most. |
 * | above 200 % | Replication and recovery cannot refuse, so the largest partition evicts its oldest entries. |
 *
 * An entry with an open transaction is never evicted.
 */
import { type Clock, GrowthLimit, inSlices, MemoryAccount, type Steps } from '@samsa/base'

const EVICTS_ABOVE = 0.7
const EVICTS_TO = 0.65
const FORCES_ABOVE = 2
const SCAN_INTERVAL_MS = 5000
const STEP_ENTRIES = 500
const ADVICE = 'See "samsa docs sizing"'

interface HeldEntry {
  readonly seenSeconds: number
  readonly sizeBytes: number
  readonly hasOpenTransaction: boolean
}

/** The producer entries of one partition. */
export interface ProducerHolder {
  readonly name: string
  readonly producers: ReadonlyMap<number, HeldEntry>
  readonly evictableCount: number
  remove(entry: HeldEntry): void
  evictOldest(): void
}

export class ProducerMemory {
  readonly account: MemoryAccount
  readonly clock: Clock
  /** How long after its last request a producer may still retry a batch. */
  readonly retryMsMax: number
  readonly growth: GrowthLimit
  /** The partitions that have entries. */
  readonly holders: Set<ProducerHolder> = new Set()
  #nextScanMs = 0

  constructor(account: MemoryAccount, clock: Clock, retryMsMax: number) {
    this.account = account
    this.clock = clock
    this.retryMsMax = retryMsMax
    this.growth = new GrowthLimit(account, clock, {
      openBelow: 0.75,
      // Clients that create few producers are served even after replication or recovery has filled the account.
      closedAbove: FORCES_ABOVE + 0.25,
      message: `refused a new producer: the memory for producer state is nearly full. Reuse producers, or add memory. ${ADVICE}`,
      subjectField: 'topic',
    })
  }

  get isNearLimit(): boolean {
    return this.account.usedBytes > EVICTS_ABOVE * this.account.bytesMax
  }

  /** Whole seconds fit into an entry without an allocation. */
  nowSeconds(nowMs: number = this.clock.monotonicMs()): number {
    return Math.ceil(nowMs / 1000) | 0
  }

  /** Returns a limit of its own for a state that is rebuilt, read and dropped. */
  forReplay(): ProducerMemory {
    const account = new MemoryAccount('producers', this.account.bytesMax / FORCES_ABOVE)
    const memory = new ProducerMemory(account, this.clock, this.retryMsMax)
    memory.#nextScanMs = Infinity
    return memory
  }

  makeRoom(): void {
    const { account, clock } = this
    if (!this.isNearLimit) return
    if (account.usedBytes > FORCES_ABOVE * account.bytesMax) this.#evictByForce()
    if (clock.monotonicMs() < this.#nextScanMs) return
    this.#nextScanMs = Infinity
    clock.afterIo(() => void inSlices(clock, this.#evictIdle()))
  }

  #findLargest(): ProducerHolder | undefined {
    let largest: ProducerHolder | undefined
    for (const holder of this.holders)
      if (holder.evictableCount > (largest?.evictableCount ?? 0)) largest = holder
    return largest
  }

  #evictByForce(): void {
    const largest = this.#findLargest()
    if (largest === undefined) return
    this.account.refuse(
      `evicted recent producers, which are refused for samsa.producer.id.expiration.min.ms: this node has too little memory for the producers of its replicas. ${ADVICE}`,
      { partition: largest.name, producers: largest.producers.size },
    )
    largest.evictOldest()
  }

  *#evictIdle(): Steps<void> {
    const { account, clock } = this
    const excessBytes = (): number => account.usedBytes - EVICTS_TO * account.bytesMax
    const idleSince = (clock.monotonicMs() - this.retryMsMax) / 1000
    const bytesByMinute = new Map<number, number>()
    yield* this.#visitIdle(idleSince, ({ seenSeconds, sizeBytes }) => {
      const minute = Math.ceil(seenSeconds / 60)
      bytesByMinute.set(minute, (bytesByMinute.get(minute) ?? 0) + sizeBytes)
    })
    if (bytesByMinute.size > 0) {
      let leftBytes = excessBytes()
      const minutes = [...bytesByMinute].sort(([one], [other]) => one - other)
      const lastMinute = minutes.find(([, bytes]) => (leftBytes -= bytes) <= 0)?.[0] ?? Infinity
      const cutoff = Math.min(idleSince, lastMinute * 60)
      account.refuse(
        `evicting idle producers before producer.id.expiration.ms: the memory for producer state is nearly full. ${ADVICE}`,
        () => ({
          largestPartition: this.#findLargest()?.name,
          idleSeconds: Math.floor(this.nowSeconds() - cutoff),
        }),
      )
      yield* this.#visitIdle(cutoff, (entry, holder) => {
        if (excessBytes() > 0) holder.remove(entry)
      })
    }
    this.#nextScanMs = clock.monotonicMs() + (this.isNearLimit ? SCAN_INTERVAL_MS : 0)
  }

  *#visitIdle(
    sinceSeconds: number,
    visit: (entry: HeldEntry, holder: ProducerHolder) => void,
  ): Steps<void> {
    let count = 0
    for (const holder of this.holders) {
      for (const entry of holder.producers.values()) {
        if (entry.seenSeconds <= sinceSeconds && !entry.hasOpenTransaction) visit(entry, holder)
        if (++count % STEP_ENTRIES === 0) yield
      }
    }
  }
}

/** Remembers any number of producer IDs for one to two periods, as ranges that may include other IDs. */
export class RecentIds {
  readonly #periodMs: number
  #ranges: { min: number; max: number; readonly startMs: number; endMs: number }[] = []

  constructor(periodMs: number) {
    this.#periodMs = periodMs
  }

  add(id: number, nowMs: number): void {
    const last = this.#ranges.at(-1)
    const endMs = nowMs + this.#periodMs
    if (last === undefined || nowMs >= last.startMs + this.#periodMs) {
      this.#ranges = [...this.#ranges.slice(-1), { min: id, max: id, startMs: nowMs, endMs }]
      return
    }
    last.min = Math.min(last.min, id)
    last.max = Math.max(last.max, id)
    last.endMs = endMs
  }

  mayHave(id: number, nowMs: number): boolean {
    return this.#ranges.some(({ min, max, endMs }) => nowMs < endMs && min <= id && id <= max)
  }
}
