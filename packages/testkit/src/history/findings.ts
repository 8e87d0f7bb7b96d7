/** Descriptions of the consistency violations that the checker detects, by name. */
export const anomalies = {
  'lost-write': 'a record acknowledged with acks=all is not at its acknowledged offset',
  unseen:
    'a record acknowledged with acks=all was never read, although the topic was read to its end',
  'misplaced-write':
    'a record was read only at a different partition or offset than the acknowledged one',
  duplicate: 'a record of an idempotent producer is in the log twice',
  reordered: 'records of an idempotent producer are not in the order in which they were sent',
  'two-values': 'clients saw different values at the same offset',
  'two-epochs': 'readers saw different leader epochs for the same record',
  'epoch-back': 'the leader epoch decreases within the log',
  vanished: 'a record that one reader received was missing for another',
  unwritten: 'a value was read that no producer sent',
  'failed-write': 'a record was read although its write had definitely failed',
  'uncommitted-read': 'a record was read at or above the high watermark',
  gap: 'offsets have no records, although the topic has neither compaction nor transactions',
  'read-back': 'a reader received earlier offsets without seeking',
  'two-owners': 'a partition was assigned to two members of a group in one generation',
  skipped: 'a group read the records before and after a record, but not the record itself',
  'lost-commit': "a group's committed offset was lost",
  'stale-commit':
    'an offset fetch returned an outdated commit, and a later fetch returned the current one',
  'unwritten-commit': 'an offset fetch returned an offset that was never committed',
  'aborted-read': 'a record was read although its transaction aborted or was never asked to commit',
  'early-read': "a record was read before its transaction's commit was requested",
  'torn-transaction': 'only a part of a transaction with an unknown outcome took effect',
  'uncommitted-offset': 'an offset fetch returned the offset of an open or aborted transaction',
  'sent-twice': 'the test sent a value twice, which makes its history invalid',
} as const

export type AnomalyName = keyof typeof anomalies

export interface Anomaly {
  readonly name: AnomalyName
  readonly what: string
  /** Zero-based indexes of the client operations that prove the consistency violation. */
  readonly operations: readonly number[]
}

/** Maximum number of consistency violations of each kind that are reported in full. */
const REPORTED_MAX = 20

/**
 * Collects the consistency violations found in a test: counts all of them, but keeps only the first few of each
 * kind.
 */
export class Findings {
  readonly reported: Anomaly[] = []
  readonly counts: Map<AnomalyName, number> = new Map()

  /**
   * Records a consistency violation, with the indexes of the client operations that prove it. Negative indexes
   * stand for operations that were not recorded, and are ignored.
   */
  add(name: AnomalyName, what: string, ...operations: readonly number[]): void {
    const count = (this.counts.get(name) ?? 0) + 1
    this.counts.set(name, count)
    if (count > REPORTED_MAX) return
    const indexes = operations.filter((at) => at >= 0).sort((one, other) => one - other)
    this.reported.push({ name, what, operations: [...new Set(indexes)] })
  }
}
