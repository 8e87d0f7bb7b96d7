import { partitionName, partitionNameOf, type TopicPartition } from '@samsa/base'
import {
  type Int64,
  listOffsetsApi,
  listOffsetsRequest,
  listOffsetsRequestTopic,
  listOffsetsRequestTopicPartition,
} from '@samsa/protocol'
import type { Cluster } from '../cluster/cluster.ts'
import { type IsolationLevel, isolationCode } from '../consumer/options.ts'
import { answersByPartition, byTopic } from './answers.ts'
import { askEach, type Question } from './ask-each.ts'
import type { Outcome } from './outcome.ts'
import { atLeaders } from './places.ts'

/**
 * `earliest` is where the partition begins, `latest` where the next record goes, `newest` the record with the
 * largest timestamp. A number is a time in ms since 1970, or in what the producers count: the first record that is
 * not older.
 */
export type OffsetAt = 'earliest' | 'latest' | 'newest' | Int64

const timestamps = { earliest: -2n, latest: -1n, newest: -3n } as const

export interface OffsetQuery extends TopicPartition {
  readonly at: OffsetAt
}

export interface FoundOffset {
  /** −1 where no record is that new. */
  readonly offset: number
  /** Of the record, in ms since 1970; −1 where none is there or none was asked for. */
  readonly timestamp: number
  readonly leaderEpoch: number
}

/** In the order asked for; one request for each leader, and more only for partitions that are named again. */
export async function listOffsets(
  cluster: Cluster,
  queries: readonly OffsetQuery[],
  isolationLevel: IsolationLevel = 'read_uncommitted',
): Promise<readonly Outcome<FoundOffset>[]> {
  const question: Question<OffsetQuery, FoundOffset> = {
    what: 'ListOffsets',
    nameOf: partitionNameOf,
    locate: atLeaders(cluster),
    ask: async (connection, asked) => {
      const topics = byTopic(asked, (name, ofTopic) =>
        listOffsetsRequestTopic({
          name,
          partitions: ofTopic.map(({ partition, at }) =>
            listOffsetsRequestTopicPartition({
              partitionIndex: partition,
              timestamp: typeof at === 'string' ? timestamps[at] : wideOf(at),
            }),
          ),
        }),
      )
      const isolation = { isolationLevel: isolationCode(isolationLevel) }
      const request = listOffsetsRequest({ replicaId: -1, ...isolation, topics })
      const version = connection.versionOf(listOffsetsApi, 7)
      const response = await connection.send(listOffsetsApi, version, request)
      return answersByPartition('ListOffsets', asked, response.topics, (found) => ({
        offset: found.offset,
        timestamp: Number(found.timestamp),
        leaderEpoch: found.leaderEpoch,
      }))
    },
  }
  const outcomes = new Map<OffsetQuery, Outcome<FoundOffset>>()
  await Promise.all(
    withoutRepeats(queries).map(async (round) => {
      const found = await askEach(cluster, question, round)
      round.forEach((query, index) => outcomes.set(query, found[index]!))
    }),
  )
  return queries.map((query) => outcomes.get(query)!)
}

function wideOf(time: Int64): bigint {
  return BigInt(typeof time === 'number' ? Math.trunc(time) : time)
}

/** A broker refuses partitions that one request names twice. */
function withoutRepeats(queries: readonly OffsetQuery[]): readonly (readonly OffsetQuery[])[] {
  const rounds: OffsetQuery[][] = []
  for (const ofPartition of Map.groupBy(queries, ({ topic, partition }) =>
    partitionName(topic, partition),
  ).values()) {
    ofPartition.forEach((query, index) => (rounds[index] ??= []).push(query))
  }
  return rounds
}
