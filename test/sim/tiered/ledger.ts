/** What the clients of the tiered simulation wrote to one topic, and the checks of what they read. */
import type { ConsumedRecord, IsolationLevel } from '@samsa/client'

export const TOPIC = 'tiered'
export const PARTITIONS: readonly number[] = [0, 1]
const VALUE_BYTES = 100
/** The size of a batch with one record. Markers and records in larger batches take less. */
const OFFSET_BYTES_MAX = 172
/** How far a leader's log can be ahead of the last acknowledged record. */
const UNACKNOWLEDGED_OFFSETS_MAX = 10

export interface Retention {
  readonly ms: number
  readonly bytes: number
}

/** Shared by the records of a transaction. It is `uncommitted` until a commit is requested, and so after an abort. */
export interface Transaction {
  state: 'uncommitted' | 'committing' | 'committed'
}

export interface Written {
  readonly partition: number
  readonly value: string
  readonly timestamp: number
  readonly transaction: Transaction | undefined
  /** Set when the record is acknowledged. */
  offset?: number
  /** Whether a replica that lacked the record was elected. */
  mayBeLost?: boolean
}

export class Ledger {
  readonly #records = new Map<string, Written>()
  readonly #retention: Retention
  readonly #wallMs: () => number
  /** By partition, the offset below which an administrator has given up the records. */
  readonly #released = PARTITIONS.map(() => 0)
  readonly #ends = PARTITIONS.map(() => 0)
  readonly #starts = PARTITIONS.map(() => 0)
  hasLostHistory = false

  constructor(retention: Retention, wallMs: () => number) {
    this.#retention = retention
    this.#wallMs = wallMs
  }

  get count(): number {
    return this.#records.size
  }

  add(partition: number, transaction: Transaction | undefined): Written {
    const timestamp = this.#wallMs()
    const value = `${this.count}@${timestamp}`.padEnd(VALUE_BYTES)
    const record = { partition, value, timestamp, transaction }
    this.#records.set(value, record)
    return record
  }

  acknowledge(record: Written, offset: number): void {
    record.offset = offset
    this.#ends[record.partition] = Math.max(this.#ends[record.partition]!, offset + 1)
  }

  release(partition: number, beforeOffset: number): void {
    this.#released[partition] = Math.max(this.#released[partition]!, beforeOffset)
  }

  /** Notes an unclean election of a replica that was down since the ledger had `count` records. */
  loseSince(count: number, partition: number): void {
    for (const record of [...this.#records.values()].slice(count))
      if (record.partition === partition) record.mayBeLost = true
    this.hasLostHistory = true
  }

  /** A replica that was killed may have forgotten its log start offset. */
  forgetStart(partition: number): void {
    this.#starts[partition] = 0
  }

  /** Checks a log start offset, which all replicas must learn before the next fault. */
  checkStart(partition: number, start: number): void {
    const before = this.#starts[partition]!
    if (start < before)
      throw new Error(`the log start of ${TOPIC}-${partition} went back from ${before} to ${start}`)
    this.#starts[partition] = start
    const passed = this.expected(partition, start, 'read_uncommitted').find(
      (record) => !this.#mayBeDeleted(record),
    )
    if (passed === undefined) return
    throw new Error(
      `the log start ${start} of ${TOPIC}-${partition} has passed offset ${passed.offset}, which is within retention`,
    )
  }

  /** Returns the records below `end` that a read which starts now must return, unless they are deleted. */
  expected(partition: number, end: number, level: IsolationLevel): Written[] {
    return [...this.#records.values()].filter(
      ({ partition: own, offset = Infinity, mayBeLost = false, transaction }) =>
        own === partition &&
        offset < end &&
        !mayBeLost &&
        (level === 'read_uncommitted' || (transaction?.state ?? 'committed') === 'committed'),
    )
  }

  /** Checks a finished read. From `keptFrom` on, retention is no excuse for a missing record. */
  checkRead(
    read: readonly ConsumedRecord[],
    expected: readonly Written[],
    level: IsolationLevel,
    keptFrom: number,
  ): void {
    const found = new Set<Written>()
    let previous = -1
    for (const { offset, partition, timestamp, value } of read) {
      const where = `${level} of ${TOPIC}-${partition} at offset ${offset}`
      const record = this.#records.get(Buffer.from(value!).toString())
      if (record?.partition !== partition || record.timestamp !== Number(timestamp))
        throw new Error(`${where} returns a record that was not written to it`)
      if (offset <= previous) throw new Error(`${where} follows offset ${previous}`)
      if (found.has(record)) throw new Error(`${where} returns a duplicate`)
      if ((record.offset ?? offset) !== offset)
        throw new Error(`${where} returns the record that was acknowledged at ${record.offset}`)
      if (level === 'read_committed' && record.transaction?.state === 'uncommitted')
        throw new Error(`${where} returns an aborted or uncommitted record`)
      found.add(record)
      previous = offset
    }
    const missing = expected.find(
      (record) => !found.has(record) && (record.offset! >= keptFrom || !this.#mayBeDeleted(record)),
    )
    if (missing === undefined) return
    throw new Error(`${level} of ${TOPIC}-${missing.partition} lacks offset ${missing.offset}`)
  }

  #mayBeDeleted({ offset, partition, timestamp }: Written): boolean {
    const { bytes, ms } = this.#retention
    const laterOffsets = this.#ends[partition]! + UNACKNOWLEDGED_OFFSETS_MAX - offset!
    return (
      offset! < this.#released[partition]! ||
      (ms >= 0 && timestamp < this.#wallMs() - ms) ||
      (bytes >= 0 && laterOffsets * OFFSET_BYTES_MAX >= bytes)
    )
  }
}
