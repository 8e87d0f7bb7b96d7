import type { Findings } from './findings.ts'
import type { AcknowledgedOperation, SendOperation, SettledOperation } from './operation.ts'
import { type GapRule, PartitionHistory, textAt } from './partition-history.ts'
import type { TransactionHistory } from './transaction-history.ts'
import { Write } from './write.ts'

/** A duplicate: a record value that was read at more than one partition or offset. */
interface Copy {
  readonly write: Write
  readonly where: string
  readonly at: number
}

/** All records sent to one topic, and the partitions and offsets at which they were read. */
export class TopicHistory {
  readonly partitions: Map<number, PartitionHistory> = new Map()
  /** The records that producers sent, keyed by record value, in send order. */
  readonly #writes = new Map<string, Write>()
  readonly #copies: Copy[] = []
  /** Acknowledged records at offsets that no consumer reached, by partition and offset. */
  readonly #unread = new Map<string, Write>()
  readonly #name: string
  readonly #gaps: GapRule
  readonly #findings: Findings

  constructor(name: string, gaps: GapRule, findings: Findings) {
    this.#name = name
    this.#gaps = gaps
    this.#findings = findings
  }

  partition(partition: number): PartitionHistory {
    const known = this.partitions.get(partition)
    if (known !== undefined) return known
    const created = new PartitionHistory(`${this.#name}-${partition}`, this.#gaps, this.#findings)
    this.partitions.set(partition, created)
    return created
  }

  send(
    { acks, client, isIdempotent, partition, value }: SendOperation,
    transaction: TransactionHistory | undefined,
    at: number,
  ): void {
    const known = this.#writes.get(value)
    const write = known ?? new Write(value)
    if (write.sentAt >= 0) {
      this.#findings.add('sent-twice', `${this.#name}: ${value}`, write.sentAt, at)
    }
    // The history of client operations may list a record's read before its send, in which case the record is
    // already in the map. Reinsert it so that the map stays in send order.
    if (known !== undefined) this.#writes.delete(value)
    this.#writes.set(value, write)
    write.client = client
    write.partition = partition
    write.isDurable = acks === -1
    write.isIdempotent = isIdempotent ?? transaction !== undefined
    write.transaction = transaction
    write.sentAt = at
  }

  settle(operation: AcknowledgedOperation | SettledOperation, at: number): void {
    const write = this.#known(operation.value)
    write.outcome = operation.kind
    write.settledAt = at
    write.partition = operation.partition
    if (operation.kind === 'acknowledged') write.offset = operation.offset
  }

  read(partition: number, offset: number, value: string, epoch: number, at: number): void {
    const write = this.#known(value)
    const { found, name } = this.partition(partition)
    if (write.readAt < 0) {
      write.readAt = at
      write.readPartition = partition
      write.readOffset = offset
      write.readEpoch = epoch
      write.transaction?.tookEffect(at)
    } else if (write.readOffset !== offset || write.readPartition !== partition) {
      this.#copies.push({ write, where: `${name} at ${offset}`, at })
    } else if (write.readEpoch < 0) {
      write.readEpoch = epoch
    } else if (epoch >= 0 && write.readEpoch !== epoch) {
      const what = `${name}: ${textAt(offset, write)} of epoch ${write.readEpoch} and ${epoch}`
      this.#findings.add('two-epochs', what, write.readAt, at)
    }
    const there = found.get(offset)
    if (there === undefined) found.set(offset, write)
    else if (typeof there === 'number') {
      this.#findings.add(
        'vanished',
        `${name}: ${textAt(offset, write)} was read, but missing earlier`,
        there,
        at,
      )
    } else if (there !== write) {
      const what = `${name}: ${there.value} and ${value} at ${offset}`
      this.#findings.add('two-values', what, there.readAt, at)
    }
  }

  /** Of the records acknowledged with acks=all, counts how many were read and how many were not. */
  countKept(): readonly [read: number, unread: number] {
    let [read, unread] = [0, 0]
    for (const write of this.#writes.values()) {
      if (!write.isKept) continue
      if (write.readAt >= 0) read++
      else unread++
    }
    return [read, unread]
  }

  finish(): void {
    for (const { write, where, at } of this.#copies) {
      if (!write.isIdempotent) continue
      const what = `${write.value} is in ${where}, and at ${write.readOffset}`
      this.#findings.add('duplicate', what, write.sentAt, write.readAt, at)
    }
    const lasts = new Map<string, Write>()
    for (const write of this.#writes.values()) {
      if (write.readAt >= 0) this.#checkRead(write)
      if (write.isKept) this.#checkKept(write)
      if (write.isIdempotent && write.outcome === 'acknowledged') this.#checkOrder(write, lasts)
    }
    for (const partition of this.partitions.values()) partition.checkGroups()
  }

  #known(value: string): Write {
    const known = this.#writes.get(value)
    if (known !== undefined) return known
    const created = new Write(value)
    this.#writes.set(value, created)
    return created
  }

  #checkRead(write: Write): void {
    const { readAt, readOffset, readPartition, sentAt, settledAt } = write
    const partition = this.partition(readPartition)
    const what = `${partition.name}: ${textAt(readOffset, write)}`
    if (sentAt < 0) this.#findings.add('unwritten', what, readAt)
    if (write.outcome === 'failed') this.#findings.add('failed-write', what, settledAt, readAt)
    write.transaction?.checkRead(what, sentAt, readAt)
    const endAt = partition.endBefore(readOffset)
    if (endAt !== undefined) {
      this.#findings.add('vanished', `${what}, but the log ends before that offset`, readAt, endAt)
    }
  }

  #checkKept(write: Write): void {
    const { offset, partition: index, readAt, sentAt, settledAt } = write
    const partition = this.partition(index)
    const there = partition.found.get(offset)
    if (there === write) return
    // The record is not lost if any consumer read it at its acknowledged offset. If another consumer read a
    // different record there, that is reported separately.
    if (write.readPartition === index && write.readOffset === offset) return
    const what = `${partition.name}: ${textAt(offset, write)}`
    if (readAt >= 0) {
      // A non-idempotent producer may write a record twice. A copy at an unexpected offset is therefore no anomaly
      // if the acknowledged offset has not been read.
      const isMissed = offset >= 0 ? write.isIdempotent || there !== undefined : false
      const isElsewhere = index !== write.readPartition
      if (!isMissed && !isElsewhere) return
      const where = `${this.partition(write.readPartition).name} at ${write.readOffset}`
      this.#findings.add('misplaced-write', `${what}, read in ${where}`, sentAt, settledAt, readAt)
      return
    }
    const missedAt = this.#missedAt(partition, offset, there)
    if (missedAt === undefined) return this.#checkUnread(write, what)
    this.#reportMissing('lost-write', write, what, missedAt)
  }

  #reportMissing(
    name: 'lost-write' | 'unseen',
    write: Write,
    what: string,
    missedAt: number,
  ): void {
    const { sentAt, settledAt, transaction } = write
    if (transaction === undefined) this.#findings.add(name, what, sentAt, settledAt, missedAt)
    else transaction.reportMissing(name, what, sentAt, missedAt)
  }

  #checkUnread(write: Write, what: string): void {
    const { offset, partition, settledAt } = write
    const place = `${partition} ${offset}`
    const rival = this.#unread.get(place)
    if (rival !== undefined) {
      this.#findings.add('two-values', `${what}, and ${rival.value}`, rival.settledAt, settledAt)
    } else if (offset >= 0) this.#unread.set(place, write)
    if (this.#gaps === 'compaction') return
    const ended = [...this.partitions.values()].find(({ endedAt }) => endedAt !== undefined)
    if (ended !== undefined) this.#reportMissing('unseen', write, what, ended.endedAt!)
  }

  /**
   * Returns the position, in the history of client operations, of the read that should have returned an
   * acknowledged record but did not.
   */
  #missedAt(
    partition: PartitionHistory,
    offset: number,
    there: Write | number | undefined,
  ): number | undefined {
    if (typeof there === 'number') return there
    if (there !== undefined) return there.readAt
    if (offset >= 0) return partition.endBefore(offset)
    return this.#gaps === 'compaction' ? undefined : partition.readThroughAt
  }

  /**
   * Checks that one producer's acknowledged records are in send order within a partition. Unacknowledged records
   * may be written later.
   */
  #checkOrder(write: Write, lasts: Map<string, Write>): void {
    if (offsetOf(write) < 0) return
    const key = `${write.partition} ${write.client}`
    const last = lasts.get(key)
    lasts.set(key, write)
    if (last === undefined || offsetOf(last) < offsetOf(write)) return
    const what = `${this.partition(write.partition).name}: ${textAt(offsetOf(last), last)} was sent before ${textAt(offsetOf(write), write)}`
    this.#findings.add(
      'reordered',
      what,
      last.sentAt,
      last.settledAt,
      write.sentAt,
      write.settledAt,
    )
  }
}

function offsetOf({ offset, readOffset }: Write): number {
  return offset >= 0 ? offset : readOffset
}
