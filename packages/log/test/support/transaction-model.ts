import { offset } from '@samsa/base'
import type { OwnedPartitionLog } from '@samsa/log'
import fc from 'fast-check'
import { batchOf } from './batches.ts'
import {
  appendAsCoordinator,
  markerOf,
  NaiveTransactions,
  readCommitted,
  transactional,
} from './transactions.ts'

/** A test operation on a log with transactions. The appends of one event loop turn are written together. */
export type Step =
  | { kind: 'write'; producer: number; count: number }
  | { kind: 'plain'; count: number }
  | { kind: 'end'; producer: number; outcome: 'commit' | 'abort' }
  /** A test step that advances the high watermark over a fraction of the log. */
  | { kind: 'advance'; part: number }
  | { kind: 'roll' | 'flush' }
  | { kind: 'truncate'; part: number }
  | { kind: 'restart'; isClean: boolean }

const producer = fc.integer({ min: 1, max: 4 })
const count = fc.integer({ min: 1, max: 3 })
const part = fc.double({ min: 0, max: 1, noNaN: true })

export const step: fc.Arbitrary<Step> = fc.oneof(
  {
    weight: 9,
    arbitrary: fc.record({ kind: fc.constant('write' as const), producer, count }),
  },
  { weight: 2, arbitrary: fc.record({ kind: fc.constant('plain' as const), count }) },
  {
    weight: 7,
    arbitrary: fc.record({
      kind: fc.constant('end' as const),
      producer,
      outcome: fc.constantFrom('commit', 'abort', 'abort'),
    }),
  },
  { weight: 2, arbitrary: fc.record({ kind: fc.constant('advance' as const), part }) },
  { weight: 2, arbitrary: fc.record({ kind: fc.constantFrom('roll', 'flush') }) },
  { weight: 1, arbitrary: fc.record({ kind: fc.constant('truncate' as const), part }) },
  {
    weight: 2,
    arbitrary: fc.record({ kind: fc.constant('restart' as const), isClean: fc.boolean() }),
  },
)

export type Reopen = (log: OwnedPartitionLog, isClean: boolean) => Promise<OwnedPartitionLog>

/** Applies test operations to a log, and checks that the transaction state that the log reports matches its batches. */
export class TransactionModel {
  #log: OwnedPartitionLog
  readonly #reopen: Reopen
  #pending: Promise<unknown>[]
  #highWatermark: number

  constructor(log: OwnedPartitionLog, reopen: Reopen) {
    this.#log = log
    this.#reopen = reopen
    this.#pending = []
    this.#highWatermark = log.logEndOffset
  }

  async run(one: Step): Promise<void> {
    if (one.kind === 'write') this.#append(transactional(one.producer, { count: one.count }))
    else if (one.kind === 'plain') this.#append(batchOf({ count: one.count }))
    else if (one.kind === 'end') this.#append(markerOf(one.producer, one.outcome))
    else {
      await Promise.all(this.#pending)
      this.#pending = []
      await this.#work(one)
      await this.check()
    }
  }

  #append(bytes: Uint8Array): void {
    this.#pending.push(
      appendAsCoordinator(this.#log, bytes).then(({ errorCode }) => same('error', errorCode, 0)),
    )
  }

  async #work(one: Step): Promise<void> {
    const log = this.#log
    if (one.kind === 'roll') await log.roll()
    else if (one.kind === 'flush') await log.flush('flush')
    else if (one.kind === 'advance') await this.#advance(one.part)
    else if (one.kind === 'truncate') await this.#truncate(one.part)
    else if (one.kind === 'restart') {
      this.#log = await this.#reopen(log, one.isClean)
      this.#highWatermark = this.#log.logEndOffset
    }
  }

  /** Advances the high watermark batch by batch, and checks the last stable offset at each step. */
  async #advance(share: number): Promise<void> {
    const naive = await NaiveTransactions.of(this.#log)
    const ends = naive.batches.map(({ nextOffset }) => nextOffset)
    for (const end of ends.slice(0, Math.round(ends.length * share))) {
      if (end <= this.#highWatermark) continue
      this.#highWatermark = end
      const stable = this.#log.lastStableOffset(offset(end))
      same(`last stable offset below ${end}`, stable, naive.lastStableOffset(end))
    }
  }

  /** Truncates the test log at the start of a batch at or above the high watermark. */
  async #truncate(share: number): Promise<void> {
    const { batches } = await NaiveTransactions.of(this.#log)
    const cut = batches.filter(({ baseOffset }) => baseOffset >= this.#highWatermark)
    const at = cut[Math.floor(cut.length * share)]
    if (at !== undefined) await this.#log.truncateTo(offset(at.baseOffset))
  }

  async check(): Promise<void> {
    await Promise.all(this.#pending)
    const log = this.#log
    const naive = await NaiveTransactions.of(log)
    const highWatermark = this.#highWatermark
    const stable = log.lastStableOffset(offset(highWatermark))
    same('last stable offset', stable, naive.lastStableOffset(highWatermark))
    const borders = naive.batches.map(({ baseOffset }) => baseOffset)
    for (const from of borders) {
      for (const upTo of [from + 1, from + 5, log.logEndOffset]) {
        const aborted = await log.abortedTransactions(offset(from), offset(upTo))
        same(`aborted in ${from} to ${upTo}`, aborted, naive.aborted(from, upTo))
      }
    }
    const from = borders[borders.length >> 1] ?? 0
    for (const at of [0, from]) {
      const offsets = await readCommitted(log, at, highWatermark)
      same(`committed from ${at}`, offsets, naive.committedOffsets(at, highWatermark))
    }
  }
}

function same(what: string, got: unknown, expected: unknown): void {
  const [one, other] = [JSON.stringify(got), JSON.stringify(expected)]
  if (one !== other) throw new Error(`${what}: got ${one}, the batches say ${other}`)
}
