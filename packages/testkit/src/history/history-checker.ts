import { type Anomaly, type AnomalyName, Findings } from './findings.ts'
import { GroupOffset } from './group-offset.ts'
import type { AssignedOperation, GroupOperation, Operation, ReadOperation } from './operation.ts'
import type { GapRule, PartitionHistory } from './partition-history.ts'
import { TopicHistory } from './topic-history.ts'
import { TransactionHistory } from './transaction-history.ts'

export interface HistoryRules {
  /**
   * Topics whose offsets may have gaps, and why: `control` for transaction markers, `compaction` for compacted
   * topics. In other topics every offset must have a record.
   */
  readonly gaps?: Readonly<Record<string, GapRule>>
}

export interface HistoryReport {
  /** The first few consistency violations of each kind. */
  readonly anomalies: readonly Anomaly[]
  readonly counts: ReadonlyMap<AnomalyName, number>
  /**
   * Statistics about the recorded operations. A test should require minimums, because a nearly empty run proves
   * nothing.
   */
  readonly figures: HistoryFigures
}

export interface HistoryFigures {
  operations: number
  /** Number of records that were acknowledged with acks=all and read. */
  keptRecords: number
  /** Number of records that were acknowledged with acks=all but not read. */
  unreadRecords: number
  /** Number of times that a client received a record. */
  reads: number
}

interface Client {
  group: string | undefined
  readonly partitions: Set<PartitionHistory>
}

/**
 * Checks the responses that clients received for consistency. Operations are processed one at a time and not
 * retained; memory use is a few numbers per value and one per offset. For acks 0 or 1, it checks only that all
 * readers agree on a record's position and that a failed write is never read.
 */
export class HistoryChecker {
  readonly #findings: Findings
  readonly #rules: HistoryRules
  readonly #topics = new Map<string, TopicHistory>()
  readonly #clients = new Map<string, Client>()
  readonly #offsets = new Map<string, GroupOffset>()
  readonly #transactions = new Map<string, TransactionHistory>()
  /**
   * Which group member owns each partition in each generation, and where that assignment appears in the recorded
   * history.
   */
  readonly #owners = new Map<string, { readonly client: string; readonly at: number }>()
  readonly #figures: HistoryFigures

  constructor(rules: HistoryRules = {}) {
    this.#findings = new Findings()
    this.#rules = rules
    this.#figures = { operations: 0, keptRecords: 0, unreadRecords: 0, reads: 0 }
  }

  add(operation: Operation): void {
    const at = this.#figures.operations++
    switch (operation.kind) {
      case 'send': {
        const { topic, transaction: name } = operation
        const transaction = name === undefined ? undefined : this.#transaction(name)
        return this.#topic(topic).send(operation, transaction, at)
      }
      case 'acknowledged':
      case 'failed':
      case 'unknown':
        return this.#topic(operation.topic).settle(operation, at)
      case 'read':
        return this.#read(operation, at)
      case 'position': {
        const { client, offset, partition, topic } = operation
        const { group, partitions } = this.#client(client)
        const found = this.#topic(topic).partition(partition)
        partitions.add(found)
        found.position(client, group, offset, at)
        return undefined
      }
      case 'end': {
        const { client, offset, partition, topic } = operation
        return this.#topic(topic).partition(partition).ended(client, offset, at)
      }
      case 'assigned':
        return this.#assigned(operation, at)
      case 'commit':
      case 'committed':
      case 'commitFailed':
      case 'offsetAsked':
      case 'offsetFetched':
        return this.#addGroupOperation(operation, at)
      case 'transactionCommit':
        return this.#transaction(operation.transaction).requestCommit(at)
      case 'transactionCommitted':
        return this.#transaction(operation.transaction).committed(at)
      case 'transactionAborted':
        return this.#transaction(operation.transaction).aborted(at)
    }
  }

  /** Runs the final consistency checks. Call it once, after all client operations have been added. */
  finish(): HistoryReport {
    for (const topic of this.#topics.values()) {
      topic.finish()
      const [read, unread] = topic.countKept()
      this.#figures.keptRecords += read
      this.#figures.unreadRecords += unread
    }
    for (const offset of this.#offsets.values()) offset.finish()
    const { counts, reported } = this.#findings
    return { anomalies: reported, counts, figures: this.#figures }
  }

  #topic(name: string): TopicHistory {
    const known = this.#topics.get(name)
    if (known !== undefined) return known
    const created = new TopicHistory(name, this.#rules.gaps?.[name] ?? 'never', this.#findings)
    this.#topics.set(name, created)
    return created
  }

  #transaction(name: string): TransactionHistory {
    const known = this.#transactions.get(name)
    if (known !== undefined) return known
    const created = new TransactionHistory(name, this.#findings)
    this.#transactions.set(name, created)
    return created
  }

  #client(name: string): Client {
    const known = this.#clients.get(name)
    if (known !== undefined) return known
    const created = { group: undefined, partitions: new Set<PartitionHistory>() }
    this.#clients.set(name, created)
    return created
  }

  #read(operation: ReadOperation, at: number): void {
    const { client, epoch = -1, highWatermark, offset, value } = operation
    this.#figures.reads++
    const { group, partitions } = this.#client(client)
    const topic = this.#topic(operation.topic)
    const partition = topic.partition(operation.partition)
    partitions.add(partition)
    partition.read(client, group, offset, epoch, at)
    topic.read(operation.partition, offset, value, epoch, at)
    if (highWatermark === undefined || offset < highWatermark) return
    const what = `${partition.name}: ${value} at ${offset}, but the high watermark is ${highWatermark}`
    this.#findings.add('uncommitted-read', what, at)
  }

  #assigned({ client, generation, group, partitions }: AssignedOperation, at: number): void {
    const known = this.#client(client)
    const named = new Set(
      partitions.map(({ partition, topic }) => this.#topic(topic).partition(partition)),
    )
    for (const partition of known.partitions) {
      if (named.has(partition) && group === known.group) continue
      partition.leave(client)
      known.partitions.delete(partition)
    }
    known.group = group
    if (group === undefined || generation === undefined) return
    for (const { name } of named) {
      const key = `${group}/${generation}/${name}`
      const owner = this.#owners.get(key)
      if (owner === undefined) this.#owners.set(key, { client, at })
      else if (owner.client !== client) {
        const what = `${name}: ${owner.client} and ${client} in generation ${generation} of ${group}`
        this.#findings.add('two-owners', what, owner.at, at)
      }
    }
  }

  #addGroupOperation(operation: GroupOperation, at: number): void {
    const { client, group, kind, offset = -1, partition, topic, transaction } = operation
    const name = `${group}, ${topic}-${partition}`
    let register = this.#offsets.get(name)
    if (register === undefined) {
      register = new GroupOffset(name, this.#findings)
      this.#offsets.set(name, register)
    }
    if (kind === 'commit' && transaction !== undefined) {
      this.#transaction(transaction).sendOffset(register, offset, at)
    } else if (kind === 'commit') register.commit(client, offset, at)
    else if (kind === 'committed') register.committed(client, offset, at)
    else if (kind === 'commitFailed') register.commitFailed(client, offset)
    else if (kind === 'offsetAsked') register.fetchStarted(client, at)
    else {
      const committer = register.fetched(client, offset, at)
      if (committer !== undefined) this.#transactions.get(committer)?.tookEffect(at)
    }
  }
}

export function checkHistory(
  history: Iterable<Operation>,
  rules: HistoryRules = {},
): HistoryReport {
  const checker = new HistoryChecker(rules)
  for (const operation of history) checker.add(operation)
  return checker.finish()
}
