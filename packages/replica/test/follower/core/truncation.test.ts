import { leaderEpoch, offset } from '@samsa/base'
import fc from 'fast-check'
import { expect, test } from 'vitest'
import { realignment, truncationOffset } from '../../../src/follower/core/truncation.ts'
import { ModelLog } from './model-log.ts'

const REPLICAS = 3

/**
 * Generates a random history of leader epochs for a partition. Each epoch says which replica led, how much it
 * wrote, and how often the others fetched.
 */
const epochs = fc.array(
  fc.record({
    leader: fc.nat(REPLICAS - 1),
    writes: fc.nat(4),
    fetches: fc.tuple(fc.nat(8), fc.nat(8), fc.nat(8)),
    deletedPart: fc.constantFrom(0, 0, 0, 0.5, 1),
  }),
  { minLength: 1, maxLength: 12 },
)

/** Runs one fetch as Apache Kafka's leader would handle it. Returns false if the follower is caught up. */
function fetch(follower: ModelLog, leader: ModelLog): boolean {
  const { latestLeaderEpoch: last, logEndOffset: from } = follower
  const end = leader.endOffsetForEpoch(last)
  if (last >= 0 && (end.leaderEpoch < last || end.endOffset < from)) {
    const shared = sharedEnd(follower, leader)
    const to = truncationOffset(follower, { epoch: end.leaderEpoch, endOffset: end.endOffset })
    expect(to).toBeGreaterThanOrEqual(Math.min(shared, from))
    const before = [from, last]
    follower.truncateTo(to)
    expect([follower.logEndOffset, follower.latestLeaderEpoch]).not.toEqual(before)
    return true
  }
  const { logEndOffset: endOffset, logStartOffset: startOffset } = leader
  if (from >= startOffset && from <= endOffset) {
    const isCopied = follower.copyFrom(leader)
    follower.deleteBefore(startOffset)
    return isCopied
  }
  const change = realignment(follower, { startOffset, endOffset })!
  if (change.kind === 'truncate') follower.truncateTo(change.to)
  else follower.restartAt(change.at)
  return true
}

/**
 * Compares the records that both logs still have, and returns the offset up to which they agree; 0 if they have
 * none in common.
 */
function sharedEnd(one: ModelLog, other: ModelLog): number {
  const texts = new Set(other.texts)
  const mine = one.texts.filter((text) => offsetOf(text) >= other.logStartOffset)
  const parted = mine.findIndex((text) => !texts.has(text))
  const last = mine.at(parted < 0 ? -1 : parted - 1)
  return last === undefined || parted === 0 ? 0 : offsetOf(last) + 1
}

const offsetOf = (text: string): number => Number.parseInt(text, 10)

test("after any history of leaders, writes and fetches, a follower gets its leader's log and keeps what they share", () => {
  fc.assert(
    fc.property(epochs, (history) => {
      const logs = Array.from({ length: REPLICAS }, () => new ModelLog())
      let epoch = 0
      let writes = 0
      for (const { deletedPart, fetches, leader: at, writes: count } of history) {
        epoch++
        const leader = logs[at]!
        leader.beginEpoch(epoch)
        for (let left = count; left > 0; left--) leader.append(epoch, `${epoch}/${++writes}`)
        const { logEndOffset, logStartOffset } = leader
        leader.deleteBefore(
          logStartOffset + Math.floor((logEndOffset - logStartOffset) * deletedPart),
        )
        for (const [follower, times] of fetches.entries()) {
          if (follower === at) continue
          for (let left = times; left > 0 && fetch(logs[follower]!, leader); left--);
        }
      }
      const leader = logs[history.at(-1)!.leader]!
      for (const follower of logs) {
        if (follower === leader) continue
        for (let left = 200; fetch(follower, leader); left--) expect(left).toBeGreaterThan(0)
        expect(follower.logEndOffset).toBe(leader.logEndOffset)
        const start = Math.max(follower.logStartOffset, leader.logStartOffset)
        const [own, its] = [follower, leader].map(({ texts }) =>
          texts.filter((text) => offsetOf(text) >= start),
        )
        expect(own).toEqual(its)
      }
    }),
    { numRuns: 2000 },
  )
})

test('a log is truncated to the earlier of the two ends of the common epoch', () => {
  const log = new ModelLog()
  for (const epoch of [1, 1, 1, 1, 3, 3]) log.append(epoch, '')
  const cut = (epoch: number, endOffset: number): number =>
    truncationOffset(log, { epoch: leaderEpoch(epoch), endOffset: offset(endOffset) })
  expect(cut(1, 2)).toBe(2)
  expect(cut(1, 9)).toBe(4)
  expect(cut(3, 5)).toBe(5)
  // The next two cases have a diverging epoch that the follower's log lacks: first one between two of its epochs,
  // then one older than all of them.
  expect(cut(2, 9)).toBe(4)
  expect(cut(0, 9)).toBe(0)
  expect(cut(4, 5)).toBe(5)
  expect(cut(4, 9)).toBe(6)
})

test('a log whose end is out of range is truncated, restarted or left unchanged', () => {
  const log = new ModelLog()
  for (let count = 10; count > 0; count--) log.append(1, '')
  const change = (startOffset: number, endOffset: number): unknown =>
    realignment(log, { startOffset: offset(startOffset), endOffset: offset(endOffset) })
  expect(change(0, 7)).toEqual({ kind: 'truncate', to: 7 })
  expect(change(12, 20)).toEqual({ kind: 'restart', at: 12 })
  expect(change(10, 20)).toBeUndefined()
  expect(change(0, 10)).toBeUndefined()
})
