import { partitionName } from '@samsa/base'
import { partitionForKey } from '@samsa/protocol'
import type * as api from '../../types/testing.d.ts'
import { type Finding, notRun } from './finding.ts'
import type { FaultTestSettings } from './settings.ts'
import { isHandled, type RecordResult, type TrackedRecord } from './tracked-record.ts'

/** The records of one seed, and the guarantees that they must satisfy. */
export class Workload {
  readonly records: TrackedRecord[] = []
  readonly #settings: FaultTestSettings
  readonly #nextIndex: () => number
  readonly #byId = new Map<string, TrackedRecord>()
  /** The input's records by partition and offset. The test is the input's only producer, so offsets have no gaps. */
  readonly #partitions: TrackedRecord[][]

  constructor(settings: FaultTestSettings, inputPartitions: number, nextIndex: () => number) {
    this.#nextIndex = nextIndex
    this.#settings = settings
    this.#partitions = Array.from({ length: inputPartitions }, () => [])
  }

  get partitionsCount(): number {
    return this.#partitions.length
  }

  get duplicates(): number {
    return this.records.reduce((sum, { results }) => sum + Math.max(0, results.length - 1), 0)
  }

  /** Creates the next record. */
  add(): readonly [TrackedRecord, api.WorkloadRecord] {
    const index = this.records.length
    const created = this.#settings.record(this.#nextIndex())
    if (typeof created?.key !== 'string' || created.value === undefined)
      throw notRun('record must return an object with a string as key, and a value.')
    const { key, id = key, isFiltered = false } = created
    if (this.#byId.has(id))
      throw notRun(`Two records have the ID ${id}. Give each record its own key, or an id.`)
    const count = this.#partitions.length
    const partition = count === 0 ? -1 : partitionForKey(Buffer.from(key), count)
    const offset = this.#partitions[partition]?.length ?? -1
    const flags = {
      isFiltered,
      isDeadLettered: false,
      isSubmitted: isFiltered,
      isFinished: false,
      hasFailed: false,
    }
    const record: TrackedRecord = { id, index, key, partition, offset, results: [], ...flags }
    this.records.push(record)
    this.#byId.set(id, record)
    this.#partitions[partition]?.push(record)
    return [record, created]
  }

  find(id: string | null | undefined): TrackedRecord | undefined {
    return typeof id === 'string' ? this.#byId.get(id) : undefined
  }

  /** The records of an input partition in a range of offsets, whose end is exclusive. */
  slice(partition: number, from: number, to: number): readonly TrackedRecord[] {
    return this.#partitions[partition]?.slice(Math.max(0, from), Math.max(0, to)) ?? []
  }

  addResult(record: TrackedRecord, result: RecordResult): void {
    record.isSubmitted = true
    record.results.push(result)
  }

  /** How many of the first records are handled or, with `send`, are confirmed. */
  countDone(first: number): number {
    const { callsSend } = this.#settings
    return this.records.slice(0, first).filter((it) => (callsSend ? it.isFinished : isHandled(it)))
      .length
  }

  /** The records for which the test is still waiting. */
  listPending(): readonly TrackedRecord[] {
    return this.records.filter((record) =>
      this.#settings.callsSend ? !record.isFinished && !record.hasFailed : !isHandled(record),
    )
  }

  /** Names a record with its position in the input. */
  describe({ id, partition, offset }: TrackedRecord): string {
    const { input } = this.#settings
    return input === undefined ? id : `${id} (${partitionName(input, partition)}, offset ${offset})`
  }

  /** Finds a repeated or reordered record, if the guarantees forbid one. */
  findViolation(): Finding | undefined {
    const { guarantees } = this.#settings
    const repeated = guarantees.includes('exactly-once') ? this.#findRepeated() : undefined
    return repeated ?? (guarantees.includes('order-by-key') ? this.#findReordered() : undefined)
  }

  #findRepeated(): Finding | undefined {
    const record = this.records.find(({ results }) => results.length > 1)
    if (record === undefined) return undefined
    const { output, stored } = this.#settings
    const times = record.results.length === 2 ? 'twice' : `${record.results.length} times`
    const where =
      output === undefined ? `was ${stored ? 'stored' : 'processed'}` : `is in ${output}`
    return { outcome: 'repeated', record, text: `${this.describe(record)} ${where} ${times}.` }
  }

  #findReordered(): Finding | undefined {
    const { callsSend, output } = this.#settings
    const previous = new Map<string, TrackedRecord>()
    for (const record of this.records) {
      const [first] = record.results
      // A send that has not been confirmed may be written late, and has no position in the order.
      if (first === undefined || (callsSend && !record.isFinished)) continue
      const earlier = previous.get(record.key)
      previous.set(record.key, record)
      const before = earlier?.results[0]
      if (earlier === undefined || before === undefined) continue
      const both = `${this.describe(earlier)} and ${this.describe(record)} have the key ${record.key}`
      if (before.partition !== first.partition) {
        const text = `${both}, but are in partitions ${before.partition} and ${first.partition} of ${output}, between which there is no order.`
        return { outcome: 'reordered', record: earlier, overtaker: record, text }
      }
      if (before.offset > first.offset) {
        const how = output === undefined ? 'was processed first' : `is first in ${output}`
        return {
          outcome: 'reordered',
          record: earlier,
          overtaker: record,
          text: `${both}, but ${record.id} ${how}.`,
        }
      }
    }
    return undefined
  }
}
