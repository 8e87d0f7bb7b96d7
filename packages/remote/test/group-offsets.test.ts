import { expect, test } from 'vitest'
import { limitGroupOffsets } from '../src/tasks/group-offsets.ts'
import { OBJECT_BYTES_MAX } from '../src/tasks/own-objects.ts'

test('groups with much metadata cannot make a partition object unreadable, or displace small groups', () => {
  const metadata = 'é'.repeat(4096)
  const large = Array.from({ length: 2500 }, (_, at) => ({
    groupId: `g${at}`,
    offset: 1,
    metadata,
  }))
  const small = { groupId: 'orders', offset: 7, metadata: '' }
  const kept = limitGroupOffsets([...large, small])
  expect(Buffer.byteLength(JSON.stringify(kept))).toBeLessThan(OBJECT_BYTES_MAX)
  expect(kept.length).toBeGreaterThan(1000)
  expect(kept.at(-1)).toBe(small)
})
