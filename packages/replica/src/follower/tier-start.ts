import { leaderEpoch, type NodeId, offset, partitionName } from '@samsa/base'
import type { ClientConnection } from '@samsa/client/connection'
import {
  type EpochEndOffset,
  ErrorCode,
  type ListOffsetsResponseTopicPartition,
  listOffsetsApi,
  offsetForLeaderEpochApi,
  offsetForLeaderEpochRequest,
  offsetForLeaderEpochRequestTopic,
  offsetForLeaderEpochRequestTopicPartition,
} from '@samsa/protocol'
import { EARLIEST_LOCAL, EARLIEST_PENDING_UPLOAD } from '../partition/look-up-offset.ts'
import type { RestartPoint } from '../tier/remote-tier.ts'
import { EARLIEST, listOffsets } from './leader-ranges.ts'
import type { PartitionFetcher } from './partition-fetcher.ts'

/** First ListOffsets version with the earliest offset that is not uploaded yet (KIP-1023). */
const PENDING_UPLOAD_VERSION = 11

const NO_TIERING =
  "The leader has the next records only in remote storage: set remote.log.storage.system.enable=true and the store's keys on this broker."
const NO_SEGMENT =
  'The leader has the next records only in remote storage, and this broker has not found their segment in __remote_log_metadata.'

/** Requests the end offset of an epoch from the leader. Resolves with undefined after an error. */
type FindEpochEnd = (epoch: number) => Promise<EpochEndOffset | undefined>

/**
 * Finds, for followers that got OFFSET_MOVED_TO_TIERED_STORAGE, the remote segment after which they continue, and
 * passes it to their fetchers. Rejects with `ClientError`.
 */
export async function requestTierStarts(
  connection: ClientConnection,
  nodeId: NodeId,
  replications: readonly PartitionFetcher[],
): Promise<void> {
  const listAt = (timestamp: number | bigint): ReturnType<typeof listOffsets> =>
    listOffsets(connection, nodeId, replications, BigInt(timestamp))
  const knowsPending = connection.versionOf(listOffsetsApi) >= PENDING_UPLOAD_VERSION
  const [starts, locals, pendings] = await Promise.all([
    listAt(EARLIEST),
    listAt(EARLIEST_LOCAL),
    knowsPending ? listAt(EARLIEST_PENDING_UPLOAD) : undefined,
  ])
  const epochEnds = new EpochEndRequests(connection, nodeId)
  const searches = replications.map(async (replication) => {
    const { name, partition, tier } = replication
    const [start, local, pending] = [starts.get(name), locals.get(name), pendings?.get(name)]
    if (tier === undefined) return replication.onTierStart(NO_TIERING)
    if (start?.errorCode !== ErrorCode.NONE)
      return replication.onLeaderRangeError(start?.errorCode ?? ErrorCode.UNKNOWN_SERVER_ERROR)
    const { log } = partition
    // If the metadata finished loading between the searches below, the second choice would win.
    if (tier.hasLaterRecords(log) === undefined) return replication.onTierStart(NO_SEGMENT)
    const logStartOffset = offset(Math.max(start.offset, log.logStartOffset))
    const skipsLocal =
      tier.settings().startsAtPendingUpload &&
      log.logEndOffset <= logStartOffset &&
      !replication.hasFailedTierStart
    const leaderLocalStartOffset = offset(local?.offset ?? logStartOffset)
    // After an unclean election, every segment before one of the offsets may end in another history.
    for (const target of skipsLocal ? [pending, local] : [local, pending]) {
      if (target === undefined || target.offset <= Math.max(logStartOffset, log.logEndOffset))
        continue
      const point = await findPoint(replication, target, (epoch) =>
        epochEnds.find(replication, epoch),
      )
      if (point !== undefined)
        return replication.onTierStart({ logStartOffset, leaderLocalStartOffset, point })
    }
    replication.onTierStart(NO_SEGMENT)
  })
  await Promise.all(searches)
}

/** Finds a segment that has the offset before the target, and whose last record the leader's history has too. */
async function findPoint(
  { leaderEpoch: currentEpoch, partition, tier }: PartitionFetcher,
  target: ListOffsetsResponseTopicPartition,
  findEnd: FindEpochEnd,
): Promise<RestartPoint | undefined> {
  let epoch = target.leaderEpoch < 0 ? currentEpoch : leaderEpoch(target.leaderEpoch)
  if (epoch > 0) {
    const earlier = await findEnd(epoch - 1)
    if (earlier === undefined) return undefined
    if (earlier.endOffset >= target.offset) epoch = earlier.leaderEpoch
  }
  for (const point of tier!.restartPoints(partition.log, epoch, offset(target.offset - 1))) {
    const end = await findEnd(point.lastEpoch)
    if (end?.leaderEpoch === point.lastEpoch && end.endOffset >= point.nextOffset) return point
  }
  return undefined
}

interface EpochLookup {
  readonly replication: PartitionFetcher
  readonly epoch: number
}

type EpochEnds = ReadonlyMap<string, EpochEndOffset>

/** Combines the concurrent lookups of several partitions into one OffsetForLeaderEpoch request. */
class EpochEndRequests {
  readonly #connection: ClientConnection
  readonly #nodeId: NodeId
  #lookups: EpochLookup[] = []
  #next: Promise<EpochEnds> | undefined

  constructor(connection: ClientConnection, nodeId: NodeId) {
    this.#connection = connection
    this.#nodeId = nodeId
  }

  async find(replication: PartitionFetcher, epoch: number): Promise<EpochEndOffset | undefined> {
    this.#lookups.push({ replication, epoch })
    this.#next ??= Promise.resolve().then(() => this.#send())
    return (await this.#next).get(replication.name)
  }

  async #send(): Promise<EpochEnds> {
    const byTopic = Map.groupBy(this.#lookups, ({ replication }) => replication.partition.topic)
    this.#lookups = []
    this.#next = undefined
    const topics = [...byTopic].map(([topic, lookups]) =>
      offsetForLeaderEpochRequestTopic({
        topic,
        partitions: lookups.map(({ epoch, replication }) =>
          offsetForLeaderEpochRequestTopicPartition({
            partition: replication.index,
            currentLeaderEpoch: replication.leaderEpoch,
            leaderEpoch: epoch,
          }),
        ),
      }),
    )
    const request = offsetForLeaderEpochRequest({ replicaId: this.#nodeId, topics })
    const version = this.#connection.versionOf(offsetForLeaderEpochApi)
    const response = await this.#connection.send(offsetForLeaderEpochApi, version, request)
    const ends = new Map<string, EpochEndOffset>()
    for (const { partitions, topic } of response.topics) {
      for (const { endOffset, errorCode, leaderEpoch: epoch, partition } of partitions) {
        if (errorCode !== ErrorCode.NONE || epoch < 0 || endOffset < 0) continue
        const end = { leaderEpoch: leaderEpoch(epoch), endOffset: offset(endOffset) }
        ends.set(partitionName(topic, partition), end)
      }
    }
    return ends
  }
}
