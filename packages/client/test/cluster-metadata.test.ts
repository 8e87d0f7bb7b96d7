import type { Uuid } from '@samsa/base'
import {
  type MetadataResponse,
  metadataResponse,
  metadataResponseTopic,
  metadataResponseTopicPartition,
} from '@samsa/protocol'
import { expect, test } from 'vitest'
import { ClusterMetadata } from '../src/cluster/cluster-metadata.ts'

const [first, second] = ['AAAAAAAAAAAAAAAAAAAAAQ', 'AAAAAAAAAAAAAAAAAAAAAg'] as Uuid[]

function responseWith(topicId: Uuid, leaderEpoch: number, leaderId: number): MetadataResponse {
  const partitions = [metadataResponseTopicPartition({ partitionIndex: 0, leaderEpoch, leaderId })]
  return metadataResponse({ topics: [metadataResponseTopic({ name: 't', topicId, partitions })] })
}

test('metadata with an older leader epoch is ignored', () => {
  const metadata = new ClusterMetadata()
  metadata.apply(responseWith(first!, 4, 1))
  metadata.apply(responseWith(first!, 3, 2))
  expect([metadata.leaderOf('t', 0), metadata.leaderEpochOf('t', 0)]).toEqual([1, 4])
  metadata.apply(responseWith(first!, 5, -1))
  expect(metadata.leaderOf('t', 0)).toBe(-1)
})

test('a recreated topic restarts at its first leader epoch', () => {
  const metadata = new ClusterMetadata()
  metadata.apply(responseWith(first!, 4, 1))
  metadata.apply(responseWith(second!, 0, 2))
  expect(metadata.leaderOf('t', 0)).toBe(2)
})
