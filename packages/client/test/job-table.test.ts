import { type Uuid, ZERO_UUID } from '@samsa/base'
import { expect, test } from 'vitest'
import { EntryKeys } from '../src/queue/job-table.ts'

const record = { topicId: ZERO_UUID, partition: 1, offset: 1, timestamp: 1, leaderEpoch: 1 }

test.for([
  { offset: 11 },
  { partition: 11 },
  { timestamp: 11 },
  { leaderEpoch: 11 },
  { topicId: 'other' as Uuid },
])('a record with %o gets another key than the one before it', (change) => {
  const keys = new EntryKeys()
  const [first, other, again] = [record, { ...record, ...change }, record].map((it) =>
    keys.keyOf(it),
  )
  expect(other).not.toBe(first)
  expect(again).toBe(first)
})
