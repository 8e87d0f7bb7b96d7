import { ZERO_UUID } from '@samsa/base'
import { Writer } from '@samsa/protocol'
import fc from 'fast-check'
import { expect, test } from 'vitest'
import { groupTombstone, offsetRecord } from '../src/group/group-records.ts'
import { OffsetDecoder } from '../src/group/offsets/offset-decoder.ts'
import { topicIdOf } from './support/group-bench.ts'

const int32 = fc.integer({ min: -(2 ** 31), max: 2 ** 31 - 1 })
/**
 * Generates offset commit records. The decoder reuses fields that repeat from one record to the next, so those fields
 * get few distinct values here.
 */
const commit = fc.record({
  key: fc.record({
    group: fc.constantFrom('a', 'b'),
    topic: fc.constantFrom('t', 'u', 'tt'),
    partition: int32,
  }),
  committedOffset: fc.bigInt(-(2n ** 63n), 2n ** 63n - 1n),
  leaderEpoch: int32,
  metadata: fc.constantFrom('x', 'y'),
  commitTimestampMs: fc.constantFrom(1, 2),
  expireTimestampMs: fc.constantFrom(-1, -1, 5),
  topicId: fc.constantFrom(topicIdOf(1), topicIdOf(2)),
})

test('a record decodes to what was written, whatever came before it', () => {
  const writer = new Writer()
  fc.assert(
    fc.property(fc.array(commit, { minLength: 30, maxLength: 60 }), (commits) => {
      const decoder = new OffsetDecoder()
      for (const [recordOffset, { key, ...offset }] of commits.entries()) {
        const record = offsetRecord(key.group, key.topic, key.partition, offset, writer)
        // An offset with an expiry timestamp is written in an older record version, which has no leader epoch or
        // topic ID.
        const dropped = offset.expireTimestampMs < 0 ? {} : { leaderEpoch: -1, topicId: ZERO_UUID }
        expect(decoder.decodeKey(record.key)).toEqual(key)
        expect(decoder.decodeValue(record.value!, recordOffset)).toEqual({
          ...offset,
          ...dropped,
          recordOffset,
        })
        // Overwrite the record's bytes, because the coordinator reuses its read buffers while it loads a partition.
        record.key.fill(0)
        record.value!.fill(0)
      }
      expect(decoder.decodeKey(groupTombstone('a', writer).key)).toBeUndefined()
    }),
  )
})
