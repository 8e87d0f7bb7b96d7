import { leaderEpoch, offset } from '@samsa/base'
import { emptyLog, type LogView, type OffsetAndEpoch } from '../../../src/core/index.ts'
import { endOfEpoch, type FetchPositionResult, trimmedLog } from '../../../src/core/log-view.ts'

/** A test log, represented as the epoch of each record from offset 0. */
export type Epochs = readonly number[]

/** Returns every log of at most `lengthMax` records in the epochs 1 to `epochMax`. */
export function logsUpTo(lengthMax: number, epochMax: number): readonly Epochs[] {
  const logs: Epochs[] = [[]]
  for (const log of logs) {
    if (log.length === lengthMax) continue
    for (let epoch = log.at(-1) ?? 1; epoch <= epochMax; epoch++) logs.push([...log, epoch])
  }
  return logs
}

/** Returns the length of the prefix that two logs share. */
export function sharedEnd(one: Epochs, other: Epochs): number {
  const parting = one.findIndex((epoch, at) => epoch !== other[at])
  return parting < 0 ? one.length : parting
}

const place = (records: Epochs, end: number): OffsetAndEpoch => ({
  offset: offset(end),
  epoch: leaderEpoch(records[end - 1]!),
})

/**
 * Enumerates the possible states of a Raft log with the given records. It has up to two snapshots of committed
 * records, and starts either at offset 0 or at the older snapshot. Optionally, it ends with an epoch that has no
 * records.
 */
export function viewsOf(records: Epochs, committedEnd: number, begun = 0): readonly LogView[] {
  const endOffset = offset(records.length)
  const starts = records.flatMap((epoch, at) =>
    epoch === records[at - 1] ? [] : [{ epoch: leaderEpoch(epoch), startOffset: offset(at) }],
  )
  const last = begun === 0 ? [] : [{ epoch: leaderEpoch(begun), startOffset: endOffset }]
  const whole = { ...emptyLog, endOffset, flushedOffset: endOffset, epochs: starts }
  const views: LogView[] = [{ ...whole, epochs: [...starts, ...last] }]
  for (let newest = 1; newest <= committedEnd; newest++) {
    for (let oldest = 1; oldest <= newest; oldest++) {
      const snapshots = {
        oldestSnapshot: place(records, oldest),
        newestSnapshot: place(records, newest),
      }
      for (const startOffset of [0, oldest]) {
        const log = trimmedLog(whole, { ...snapshots, startOffset: offset(startOffset) })
        views.push({ ...log, epochs: [...log.epochs, ...last] })
      }
    }
  }
  return views
}

/** Validates a fetch position as Apache Kafka's leader does (`validateOffsetAndEpoch`). */
export function positionAtApache(log: LogView, from: OffsetAndEpoch): FetchPositionResult {
  const { newestSnapshot, oldestSnapshot, startOffset } = log
  if (startOffset === 0 && from.offset === 0) return { kind: 'valid' }
  if (newestSnapshot !== null && oldestSnapshot !== null) {
    const isElsewhere = from.offset === startOffset && from.epoch !== oldestSnapshot.epoch
    if (isElsewhere || from.offset < startOffset || from.epoch < oldestSnapshot.epoch) {
      return { kind: 'snapshot', id: newestSnapshot }
    }
  }
  const end = endOfEpoch(log, from.epoch)
  const isShared = end.epoch === from.epoch && end.offset >= from.offset
  return isShared ? { kind: 'valid' } : { kind: 'diverging', end }
}
