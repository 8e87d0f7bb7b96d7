import type { Operation } from '@samsa/testkit/history'
import { GROUP, TOPIC } from './steps.ts'

export const PARTITIONS = 2

export interface Step {
  readonly what: 'write' | 'lose' | 'refuse' | 'read' | 'rebalance' | 'commit' | 'ask'
  readonly partition: number
  /**
   * A random choice of which of the two modeled clients acts in this step. The next field decides whether an
   * operation with an unknown outcome takes effect.
   */
  readonly isOne: boolean
  readonly isDone: boolean
}

/**
 * A model of a correct cluster that runs one operation at a time and never loses records. It generates valid client
 * histories, each ending with one client reading everything.
 */
export class Model {
  readonly history: Operation[]
  readonly #logs: readonly string[][]
  /** The modeled consumer group's current positions and committed offsets, by partition. */
  readonly #positions: number[]
  readonly #committed: number[]
  #member: number
  #values: number

  constructor() {
    this.history = []
    this.#logs = Array.from({ length: PARTITIONS }, () => [])
    this.#positions = Array.from({ length: PARTITIONS }, () => 0)
    this.#committed = Array.from({ length: PARTITIONS }, () => -1)
    this.#member = 0
    this.#values = 0
    this.#rebalance()
  }

  static play(steps: readonly Step[]): readonly Operation[] {
    const model = new Model()
    for (const step of steps) model.#take(step)
    model.#audit()
    return model.history
  }

  #take({ isDone, isOne, partition, what }: Step): void {
    const place = { topic: TOPIC, partition }
    const producer = isOne ? 'one' : 'other'
    const log = this.#logs[partition]!
    const ofGroup = { client: `member ${this.#member}`, group: GROUP, ...place }
    const [from, committed] = [this.#positions[partition]!, this.#committed[partition]!]
    if (what === 'write' || what === 'lose' || what === 'refuse') {
      const written = { client: producer, ...place, value: `v${this.#values++}` }
      this.#record({ kind: 'send', ...written, acks: -1, isIdempotent: true })
      if (what === 'refuse') return this.#record({ kind: 'failed', ...written })
      if (what === 'write' || isDone) log.push(written.value)
      if (what === 'lose') return this.#record({ kind: 'unknown', ...written })
      return this.#record({ kind: 'acknowledged', ...written, offset: log.length - 1 })
    }
    if (what === 'rebalance') return this.#rebalance()
    if (what === 'read') {
      const value = log[from]
      if (value === undefined) return undefined
      this.#positions[partition] = from + 1
      const { client } = ofGroup
      return this.#record({ kind: 'read', client, ...place, offset: from, value })
    }
    if (what === 'commit') {
      this.#committed[partition] = from
      this.#record({ kind: 'commit', ...ofGroup, offset: from })
      return this.#record({ kind: 'committed', ...ofGroup, offset: from })
    }
    this.#record({ kind: 'offsetAsked', ...ofGroup })
    return this.#record({ kind: 'offsetFetched', ...ofGroup, offset: committed })
  }

  /** Simulates a rebalance: replaces the group's only member with a new one, which resumes at the committed offsets. */
  #rebalance(): void {
    const client = `member ${++this.#member}`
    const partitions = this.#logs.map((_, partition) => ({ topic: TOPIC, partition }))
    this.#record({ kind: 'assigned', client, group: GROUP, generation: this.#member, partitions })
    for (const { partition, topic } of partitions) {
      const offset = Math.max(this.#committed[partition]!, 0)
      this.#positions[partition] = offset
      this.#record({ kind: 'position', client, topic, partition, offset })
    }
  }

  #audit(): void {
    for (const [partition, log] of this.#logs.entries()) {
      const auditor = { client: 'auditor', topic: TOPIC, partition }
      this.#record({ kind: 'position', ...auditor, offset: 0 })
      for (const [offset, value] of log.entries()) {
        this.#record({ kind: 'read', ...auditor, offset, value })
      }
      this.#record({ kind: 'end', ...auditor, offset: log.length })
    }
  }

  #record(operation: Operation): void {
    this.history.push(operation)
  }
}
