import { ZERO_UUID } from '@samsa/base'
import { Writer } from '@samsa/protocol'
import fc from 'fast-check'
import { expect, test } from 'vitest'
import { groupTombstone, offsetRecord } from '../src/group/group-records.ts'
import { OffsetDecoder } from '../src/group/offsets/offset-decoder.ts'
import { topicIdOf } from './support/group-bench.ts'

const int32 = fc.integer({ min: -(2 ** 31), max: 2 ** 31 - 1 })
/** The fields that are reused have few values, so that neighbouring records often agree in them. */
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
        // The version with an expiry has neither a leader epoch nor a topic id.
        const dropped = offset.expireTimestampMs < 0 ? {} : { leaderEpoch: -1, topicId: ZERO_UUID }
        expect(decoder.decodeKey(record.key)).toEqual(key)
        expect(decoder.decodeValue(record.value!, recordOffset)).toEqual({
          ...offset,
          ...dropped,
          recordOffset,
        })
        // The loader reuses its buffers.
        record.key.fill(0)
        record.value!.fill(0)
      }
      expect(decoder.decodeKey(groupTombstone('a', writer).key)).toBeUndefined()
    }),
  )
})
