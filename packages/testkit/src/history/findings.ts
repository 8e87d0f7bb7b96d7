/** What a history must not show, by name. */
export const anomalies = {
  'lost-write': 'acknowledged with acks=all, and not where it was said to be',
  unseen: 'acknowledged with acks=all, and never read although the topic was read to its end',
  'misplaced-write': 'acknowledged at one place, read at another one only',
  duplicate: 'a record of an idempotent producer is in the log twice',
  reordered: 'records of an idempotent producer lie in another order than they were sent',
  'two-values': 'an offset has one value for one client, another one for another',
  'two-epochs': 'a record was written by one leader for one reader, by another one for another',
  'epoch-back': 'a leader of an earlier epoch wrote after one of a later one',
  vanished: 'a record that one reader was given was not there for another one',
  unwritten: 'a value was read that nobody has sent',
  'failed-write': 'a record was refused for good, and read',
  'uncommitted-read': 'a record was read at or above the high watermark',
  gap: 'offsets without records, where nothing is compacted and there are no transactions',
  'read-back': 'a reader was given earlier records without having sought them',
  'two-owners': 'a partition has two members of a group in one generation',
  skipped: 'members of a group have read what is before a record and what is behind it, not it',
  'lost-commit': 'an offset that a group had committed is gone',
  'stale-commit':
    'an offset of a group was fetched that had been replaced; later the right one was',
  'unwritten-commit': 'an offset of a group was fetched that nobody has committed',
  'sent-twice': 'a value was sent twice: the test that does so proves nothing',
} as const

export type AnomalyName = keyof typeof anomalies

export interface Anomaly {
  readonly name: AnomalyName
  readonly what: string
  /** Places in the history of the operations that prove it, from 0. */
  readonly operations: readonly number[]
}

/** Of each kind so many are told in full. */
const TOLD_MAX = 20

/** Anomalies as they are found; of what goes wrong ten thousand times a few are enough. */
export class Findings {
  readonly told: Anomaly[]
  readonly counts: Map<AnomalyName, number>

  constructor() {
    this.told = []
    this.counts = new Map()
  }

  /** Places below 0 are left out: that operation is not in the history. */
  add(name: AnomalyName, what: string, ...operations: readonly number[]): void {
    const count = (this.counts.get(name) ?? 0) + 1
    this.counts.set(name, count)
    if (count > TOLD_MAX) return
    const places = operations.filter((at) => at >= 0).sort((one, other) => one - other)
    this.told.push({ name, what, operations: [...new Set(places)] })
  }
}
