import { leaderEpoch, offset } from '@samsa/base'
import fc from 'fast-check'
import { expect, test } from 'vitest'
import { findCommonEnd, listEarlierEpochs } from '../../src/share/log-epochs.ts'

/** A leader's log, given as the leader epoch of each record. */
function logOf(records: readonly number[], ownEpoch: number) {
  const epochs = [...records, ownEpoch]
  return {
    logStartOffset: offset(0),
    logEndOffset: offset(records.length),
    endOffsetForEpoch(wanted: number) {
      const end = wanted === ownEpoch ? records.length : epochs.findIndex((it) => it > wanted)
      const found = epochs.findLast((it) => it <= wanted) ?? wanted
      return { leaderEpoch: leaderEpoch(found), endOffset: offset(end) }
    },
  }
}

test('a leader finds where its log diverges from that of any earlier leader, after any elections', () => {
  const term = fc.record({ leader: fc.nat(2), count: fc.nat(3), followers: fc.subarray([0, 1, 2]) })
  fc.assert(
    fc.property(fc.array(term, { maxLength: 12, size: 'max' }), (terms) => {
      const replicas: (readonly number[])[] = [[], [], []]
      const checks: ((records: readonly number[], epoch: number) => void)[] = []
      for (const [logEpoch, { leader, count, followers }] of terms.entries()) {
        const before = replicas[leader]!
        const earlierEpochs = listEarlierEpochs(logOf(before, logEpoch), leaderEpoch(logEpoch))
        const written = [...before, ...Array<number>(count).fill(logEpoch)]
        for (const replica of [leader, ...followers]) replicas[replica] = written
        checks.push((records, epoch) => {
          const found = findCommonEnd(logOf(records, epoch), { logEpoch, earlierEpochs })
          const common = [...written, NaN].findIndex((it, at) => it !== records[at])
          expect(Math.min(found, written.length)).toBe(common)
        })
        for (const check of checks) check(written, logEpoch)
      }
    }),
    { numRuns: 300 },
  )
})
