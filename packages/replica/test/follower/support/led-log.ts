import { leaderEpoch, type LeaderEpoch, offset, type Offset } from '@samsa/base'
import type { PartitionLog } from '@samsa/log'
import {
  ErrorCode,
  type FetchRequestTopicPartition,
  fetchResponseTopicPartition,
  type FetchResponseTopicPartition,
  fetchResponseTopicPartitionDivergingEpoch,
  recordsOf,
} from '@samsa/protocol'

/** A test model of a partition leader, which serves follower fetches by Apache Kafka's rules. */
export interface LedLog {
  readonly log: PartitionLog
  readonly leaderEpoch: LeaderEpoch
  readonly highWatermark: Offset
}

/** Builds the response to a follower's fetch of one partition. */
export async function buildPartitionResponse(
  led: LedLog | undefined,
  asked: FetchRequestTopicPartition,
  bytesMax: number,
): Promise<FetchResponseTopicPartition> {
  const { partition: partitionIndex, fetchOffset } = asked
  const refused = (errorCode: number): FetchResponseTopicPartition =>
    fetchResponseTopicPartition({ partitionIndex, errorCode, highWatermark: -1 })
  const refusal = epochRefusal(led, asked.currentLeaderEpoch)
  if (refusal !== ErrorCode.NONE || led === undefined) return refused(refusal)
  const { highWatermark, log } = led
  const { logEndOffset, logStartOffset } = log
  const found = { partitionIndex, highWatermark, logStartOffset, lastStableOffset: highWatermark }
  if (asked.lastFetchedEpoch >= 0) {
    const end = log.endOffsetForEpoch(leaderEpoch(asked.lastFetchedEpoch))
    if (end.endOffset < 0) return refused(ErrorCode.OFFSET_OUT_OF_RANGE)
    if (end.leaderEpoch < asked.lastFetchedEpoch || end.endOffset < fetchOffset) {
      const diverging = { epoch: end.leaderEpoch, endOffset: end.endOffset }
      const divergingEpoch = fetchResponseTopicPartitionDivergingEpoch(diverging)
      return fetchResponseTopicPartition({ ...found, divergingEpoch })
    }
  }
  if (fetchOffset < logStartOffset || fetchOffset > logEndOffset) {
    return refused(ErrorCode.OFFSET_OUT_OF_RANGE)
  }
  const records = recordsOf(await readFrom(log, offset(fetchOffset), bytesMax))
  return fetchResponseTopicPartition({ ...found, records })
}

export function epochRefusal(led: LedLog | undefined, epoch: number): number {
  if (led === undefined) return ErrorCode.NOT_LEADER_OR_FOLLOWER
  if (epoch < led.leaderEpoch) return ErrorCode.FENCED_LEADER_EPOCH
  return epoch > led.leaderEpoch ? ErrorCode.UNKNOWN_LEADER_EPOCH : ErrorCode.NONE
}

export function readFrom(log: PartitionLog, from: Offset, bytesMax = 1e9): Promise<Buffer> {
  const options = { maxBytes: bytesMax, upTo: log.logEndOffset, minOneBatch: true }
  return new Promise((resolve) => {
    log.read(from, options, (read) => {
      const bytes = Buffer.concat(read.pieces)
      read.release()
      resolve(bytes)
    })
  })
}
