import { Completion, entryLogger, leaderEpoch, offset } from '@samsa/base'
import { ErrorCode } from '@samsa/protocol'
import fc from 'fast-check'
import { expect, test } from 'vitest'
import { loadState, type LoadTarget } from '../../src/share/load-state.ts'
import { findCommonEnd, listEarlierEpochs } from '../../src/share/log-epochs.ts'
import type { ShareEnvironment } from '../../src/share/share-environment.ts'
import type { ShareStateWrite, StateBatch } from '../../src/share/share-services.ts'
import { ACKNOWLEDGED } from '../../src/share/state-ranges.ts'

const NONE = { errorCode: ErrorCode.NONE, errorMessage: null }

/** A log, given as the leader epoch of each record, and its leader's epoch if that has been assigned. */
function logOf(records: readonly number[], ownEpoch?: number) {
  const epochs = ownEpoch === undefined ? records : [...records, ownEpoch]
  const latest = epochs.at(-1) ?? -1
  return {
    logStartOffset: offset(0),
    logEndOffset: offset(records.length),
    latestLeaderEpoch: leaderEpoch(latest),
    endOffsetForEpoch(wanted: number) {
      const next = wanted === latest ? records.length : epochs.findIndex((it) => it > wanted)
      const found = epochs.findLast((it) => it <= wanted) ?? wanted
      return { leaderEpoch: leaderEpoch(found), endOffset: offset(wanted === -1 ? -1 : next) }
    },
  }
}

test('a leader finds where its log diverges from that of any earlier leader, after any elections', () => {
  const term = fc.record({
    leader: fc.nat(2),
    count: fc.nat(3),
    followers: fc.subarray([0, 1, 2]),
    isAssigned: fc.boolean(),
  })
  fc.assert(
    fc.property(fc.array(term, { maxLength: 12, size: 'max' }), (terms) => {
      const replicas: (readonly number[])[] = [[], [], []]
      const earlier = []
      for (const [logEpoch, { leader, count, followers, isAssigned }] of terms.entries()) {
        const before = replicas[leader]!
        const ownEpoch = isAssigned ? logEpoch : undefined
        const earlierEpochs = listEarlierEpochs(logOf(before, ownEpoch), leaderEpoch(logEpoch))
        const records = [...before, ...Array<number>(count).fill(logEpoch)]
        for (const replica of [leader, ...followers]) replicas[replica] = records
        earlier.push({ logEpoch, earlierEpochs, records })
        for (const stored of earlier) {
          const found = findCommonEnd(logOf(records, ownEpoch), stored)
          const common = [...stored.records, NaN].findIndex((it, at) => it !== records[at])
          expect(Math.min(found, stored.records.length)).toBe(common)
        }
      }
    }),
    { numRuns: 300 },
  )
})

const accepted = (firstOffset: number, lastOffset: number): StateBatch => ({
  firstOffset,
  lastOffset,
  deliveryState: ACKNOWLEDGED,
  deliveryCount: 1,
})

/** Loads from a coordinator that, like Apache Kafka's, only adds to the state and stores no log epochs. */
async function loadFromApache(log: object, appendQueueBytes: number) {
  let stored = { ...NONE, stateEpoch: 1, startOffset: 1, stateBatches: [accepted(2, 9)] }
  const store = (startOffset: number, stateBatches: StateBatch[]) => {
    stored = { ...stored, startOffset, stateBatches }
    return Completion.of(NONE)
  }
  const state = {
    readState: () => Completion.of(stored),
    initializeState: (_key: unknown, _epoch: number, startOffset: number) => store(startOffset, []),
    writeState: (_key: unknown, { startOffset, stateBatches }: ShareStateWrite) =>
      store(Math.max(startOffset, stored.startOffset), [...stateBatches, ...stored.stateBatches]),
  }
  const target = { key: {}, leaderEpoch: 2, replica: { log: { ...log, appendQueueBytes } } }
  const environment = { state, logger: entryLogger('error', () => {}) }
  const loaded = await loadState(target as LoadTarget, environment as unknown as ShareEnvironment)
  return { loaded, stored }
}

test("a rewind keeps the acknowledgements below the log end, also with Apache Kafka's coordinator", async () => {
  const { loaded, stored } = await loadFromApache(logOf([0, 0, 0, 0], 2), 0)
  const rewound = { ...NONE, startOffset: 1, stateBatches: [accepted(2, 3)] }
  expect([loaded, stored]).toMatchObject([rewound, rewound])
})

test('no state is stored while appends of the previous leader epoch are queued', async () => {
  const { loaded, stored } = await loadFromApache(logOf([0, 0, 0, 0]), 100)
  expect(loaded.errorCode).toBe(ErrorCode.OFFSET_NOT_AVAILABLE)
  expect(stored.stateBatches).toEqual([accepted(2, 9)])
})

test('a state that needs no change is not loaded if the coordinator can only read', async () => {
  const stored = { ...NONE, stateEpoch: 1, startOffset: 1, stateBatches: [], logEpoch: 2 }
  const failure = { errorCode: ErrorCode.COORDINATOR_NOT_AVAILABLE, errorMessage: null }
  const writes: ShareStateWrite[] = []
  const state = {
    readState: () => Completion.of(stored),
    writeState(_key: unknown, write: ShareStateWrite) {
      writes.push(write)
      return Completion.of(failure)
    },
  }
  const target = { key: {}, leaderEpoch: 2, replica: { log: logOf([2, 2], 2) } }
  const environment = { state } as unknown as ShareEnvironment
  expect(await loadState(target as unknown as LoadTarget, environment)).toBe(failure)
  // With earlier epochs, the coordinator would take the write for a duplicate and append nothing.
  expect(writes.map(({ earlierEpochs }) => earlierEpochs)).toEqual([undefined])
})
