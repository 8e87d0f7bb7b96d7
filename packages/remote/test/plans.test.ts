import { leaderEpoch, offset } from '@samsa/base'
import { describe, expect, it } from 'vitest'
import { chainOf, type LogShape, spansOf } from '../src/metadata/spans.ts'
import { DeletionState, type RemoteSegment } from '../src/metadata/types.ts'
import {
  findCopiedEnd,
  isCopyDue,
  planCleanup,
  planDeletion,
  planLogStart,
  resolveCopyLag,
  type RetentionInput,
} from '../src/tasks/plans.ts'
import { logOf, segmentOf } from './segments-support.ts'

const forever = { isDeleted: true, retentionMs: -1, retentionBytes: -1 }

describe('the highest remote offset', () => {
  const copiedEnd = (
    remote: RemoteSegment[],
    log: LogShape,
    ...local: [number, number][]
  ): number => {
    const closed = local.map(([from, to]) => ({
      baseOffset: offset(from),
      nextOffset: offset(to),
      sizeBytes: 1,
    }))
    return findCopiedEnd(spansOf(remote, log), log, closed).offset
  }
  const log = logOf('0@0', 0, 0, 40)

  it('stops before local records that were not copied', () => {
    const remote = [segmentOf(0, 9), segmentOf(20, 29)]
    expect(copiedEnd(remote, log, [0, 10], [10, 20], [20, 30])).toBe(9)
    expect(copiedEnd(remote, log, [0, 10])).toBe(9)
    expect(copiedEnd(remote.slice(1), log, [0, 20], [20, 30])).toBe(-1)
    expect(copiedEnd(remote.slice(1), log)).toBe(-1)
  })

  it('passes offsets for which the log has no records', () => {
    expect(copiedEnd([segmentOf(0, 9), segmentOf(20, 29)], log, [0, 10], [20, 30])).toBe(29)
  })

  it('ignores a segment that ends beyond the log or in another epoch', () => {
    expect(copiedEnd([segmentOf(0, 49)], log, [0, 10])).toBe(-1)
    expect(copiedEnd([segmentOf(0, 29)], logOf('0@0 1@20', 0, 0, 40), [0, 10])).toBe(-1)
  })
})

describe('remote.copy.lag', () => {
  it.each([
    [0, 500, 0, 0, true],
    [500, 0, 0, 0, true],
    [500, 500, 499, 499, false],
    [500, 500, 500, 0, true],
    [500, 500, 0, 500, true],
    [500, 500, -1, 0, true],
    [-1, -1, 999, 1e9, false],
    [-1, -1, 1000, 0, true],
  ])(
    'of %i ms and %i bytes at age %i with %i later bytes is due: %s',
    (copyLagMs, copyLagBytes, ageMs, bytes, isDue) => {
      const lag = resolveCopyLag(
        { copyLagMs, copyLagBytes },
        { localRetentionMs: 1000, localRetentionBytes: -1 },
      )
      expect(lag === undefined || isCopyDue(lag, ageMs, bytes)).toBe(isDue)
    },
  )

  it('is never due if neither limit applies, as in Apache Kafka', () => {
    const lag = resolveCopyLag(
      { copyLagMs: -1, copyLagBytes: -1 },
      { localRetentionMs: -1, localRetentionBytes: -1 },
    )
    expect(lag === undefined || isCopyDue(lag, 1e12, 1e12)).toBe(false)
  })
})

describe('total retention', () => {
  const three = [
    segmentOf(0, 9),
    segmentOf(10, 19, undefined, { maxTimestampMs: 3000 }),
    segmentOf(20, 29),
  ]
  function startOf(
    segments: RemoteSegment[],
    config: object,
    more: Partial<RetentionInput> = {},
  ): number {
    const log = more.log ?? logOf('0@0', 0, 200, 200)
    const chain = chainOf(spansOf(segments, log), log.logStartOffset)
    const rest = { laterLocalBytes: 50, highWatermark: log.logEndOffset, nowMs: 3000 }
    return planLogStart({ chain, log, ...rest, config: { ...forever, ...config }, ...more })
  }

  it('keeps at least retention.bytes', () => {
    expect([251, 250, 150, 0].map((retentionBytes) => startOf(three, { retentionBytes }))).toEqual([
      0, 10, 20, 30,
    ])
  })

  it('stops at the first segment within retention.ms', () => {
    expect([2000, 1999].map((retentionMs) => startOf(three, { retentionMs }))).toEqual([0, 10])
  })

  it('does not count an overlap twice', () => {
    expect(startOf([segmentOf(0, 9), segmentOf(5, 14)], { retentionBytes: 101 })).toBe(0)
  })

  it('expires overlapping segments after their epochs were trimmed, and never goes back', () => {
    const old = segmentOf(5, 50, '0@5 1@12')
    const log = logOf('1@14', 14, 200, 200)
    expect(
      startOf(
        [old, segmentOf(20, 150, '1@20', { maxTimestampMs: 3000 })],
        { retentionMs: 10 },
        { log },
      ),
    ).toBe(51)
    expect(startOf([segmentOf(14, 150, '1@14'), old], { retentionMs: 10 }, { log })).toBe(151)
    expect(startOf([old], { retentionMs: 10 }, { log: logOf('1@151', 151, 200, 200) })).toBe(151)
  })

  it('passes neither the high watermark nor local records that were not copied', () => {
    expect(startOf(three, { retentionBytes: 0 }, { highWatermark: offset(19) })).toBe(10)
    expect(
      startOf([three[0]!, three[2]!], { retentionMs: 0 }, { log: logOf('0@0', 0, 0, 200) }),
    ).toBe(10)
  })

  it('needs the delete policy', () => {
    expect(startOf(three, { retentionBytes: 0, isDeleted: false })).toBe(0)
  })
})

describe("a leader's deletions", () => {
  const log = logOf('2@10 4@50', 10, 100, 200)
  const copy = segmentOf(10, 29, '2@10')
  function isDeleted(
    segment: RemoteSegment,
    { retentionMs = -1, isSettled = true, shape = log } = {},
  ): boolean {
    const input = {
      log: shape,
      leaderEpoch: leaderEpoch(4),
      config: { ...forever, retentionMs },
      nowMs: 3000,
    }
    return planDeletion({
      ...input,
      segments: [copy, segment],
      isSettled: () => isSettled,
    }).includes(segment)
  }

  it('include a segment only if it ends below the log start offset', () => {
    expect([9, 10].map((end) => isDeleted(segmentOf(0, end, '2@0')))).toEqual([true, false])
  })

  it("spare a later leader's segments", () => {
    expect(isDeleted(segmentOf(0, 9, '5@0'))).toBe(false)
  })

  it('include a segment of epochs before the first only after retention.ms, unless epochs were lost', () => {
    const foreign = segmentOf(5, 80, '1@5')
    expect(isDeleted(foreign)).toBe(false)
    expect(isDeleted(foreign, { retentionMs: 10 })).toBe(true)
    expect(isDeleted(foreign, { retentionMs: 10, shape: logOf('4@90', 10, 100, 200) })).toBe(false)
    expect(isDeleted(segmentOf(5, 80, '3@5'), { retentionMs: 10 })).toBe(false)
  })

  it('include an unfinished copy only if it has settled and its offsets have another copy', () => {
    expect(isDeleted(segmentOf(5, 29, '2@5', { state: 0 }))).toBe(true)
    expect(isDeleted(segmentOf(5, 29, '2@5', { state: 0 }), { isSettled: false })).toBe(false)
    expect(isDeleted(segmentOf(5, 30, '2@5', { state: 0 }))).toBe(false)
  })

  it('finish a deletion that was started', () => {
    const marked = segmentOf(30, 39, '2@30', { state: 2 })
    expect([true, false].map((isSettled) => isDeleted(marked, { isSettled }))).toEqual([
      true,
      false,
    ])
  })
})

describe('the cleanup of a whole partition', () => {
  const { MARKED, FINISHED } = DeletionState
  it.each([
    [undefined, undefined, 1, 'unknown'],
    [undefined, MARKED, 0, 'deleted'],
    [undefined, FINISHED, 0, 'none'],
    [undefined, FINISHED, 1, 'deleted'],
    [{ isTiered: true, deletesOnDisable: true }, MARKED, 1, 'none'],
    [{ isTiered: false, deletesOnDisable: false }, MARKED, 1, 'unknown'],
    [{ isTiered: false, deletesOnDisable: true }, undefined, 1, 'disabled'],
  ])(
    'with topic %j, deletion state %s and %i segments is %s',
    (tiering, deletion, count, expected) => {
      expect(planCleanup({ count, deletion }, tiering)).toBe(expected)
    },
  )
})
