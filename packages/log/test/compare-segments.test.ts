import { expect, test } from 'vitest'
import { checkSegmentsInGaps, compareSegments } from '../src/manifest/compare-segments.ts'
import { LogFixture } from './support/log-fixture.ts'

test('the search for segments in gaps is linear in the number of segments', async () => {
  await using fixture = new LogFixture()
  const { disk } = fixture.dependencies.doors
  const count = 1000
  let reads = 0
  const segments = Array.from({ length: count }, (_, baseOffset) => ({
    baseOffset,
    get endOffset(): number {
      reads += 1
      return baseOffset + 1
    },
    sizeBytes: 100,
    abortsChecksum: 0,
  }))
  const gaps = [{ from: count - 1, to: count }]
  const manifest = {
    logStartOffset: 0,
    logEndOffset: count,
    isCompacted: true,
    segments,
    epochs: [],
    snapshots: [],
    undecided: [],
    gaps,
  }
  const sizes = new Map(segments.map((it) => [it.baseOffset, it.sizeBytes]))
  const found = {
    path: 't-0',
    names: [],
    sizes,
    isCleanStop: true,
    recoveryPoint: count,
    logStartOffset: 0,
  }
  const comparison = await compareSegments(disk, manifest, found)
  await checkSegmentsInGaps(disk, manifest, { ...found, ...comparison })
  expect(reads).toBeLessThan(10 * count)
})
