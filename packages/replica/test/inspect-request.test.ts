import { produceRequestTopic, produceRequestTopicPartition } from '@samsa/protocol'
import { expect, test } from 'vitest'
import { lastOfEach } from '../src/produce/inspect-request.ts'

test('a topic that is listed many times is merged in linear time', () => {
  const length = 1000
  let reads = 0
  const topics = Array.from({ length }, (_, index) => {
    const partition = {
      ...produceRequestTopicPartition(),
      get index() {
        reads++
        return index
      },
    }
    return produceRequestTopic({ name: 't', partitionData: [partition] })
  })
  expect(lastOfEach(topics).map(({ partitionData }) => partitionData.length)).toEqual([length])
  expect(reads).toBeLessThan(3 * length)
})
