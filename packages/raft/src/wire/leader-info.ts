import { leaderEpoch, NO_LEADER_EPOCH, NO_NODE_ID } from '@samsa/base'
import { ErrorCode, type UnknownTaggedField } from '@samsa/protocol'
import type { LeaderInfo } from '../core/index.ts'
import { leaderEndpointsOf, leaderIdOf, type NodeEndpoint } from './endpoints.ts'
import { codeOf, raftErrorOf } from './errors.ts'
import { METADATA_PARTITION, metadataPartitionOf, type Topic } from './partition.ts'
import type { WireContext } from './wire-api.ts'

/** The partition fields that Vote, BeginQuorumEpoch and EndQuorumEpoch responses share. */
interface ResponsePartition {
  partitionIndex: number
  errorCode: number
  leaderId: number
  leaderEpoch: number
  unknownTaggedFields: UnknownTaggedField[] | null
}

interface LeaderMessage {
  readonly errorCode: number
  readonly topics: readonly Topic<ResponsePartition>[]
  readonly nodeEndpoints: readonly NodeEndpoint[]
}

/**
 * Builds the fields of a failed Raft response that names no epoch or leader. An error code of NONE means that the
 * response was malformed, and becomes UNKNOWN_SERVER_ERROR.
 */
export function emptyLeaderInfo(errorCode: number): LeaderInfo {
  const error = errorCode === ErrorCode.NONE ? 'UNKNOWN_SERVER_ERROR' : raftErrorOf(errorCode)
  return { error, epoch: NO_LEADER_EPOCH, leaderId: NO_NODE_ID, leaderEndpoints: [] }
}

export function writeLeaderInfo({ epoch, error, leaderId }: LeaderInfo): ResponsePartition {
  return {
    partitionIndex: METADATA_PARTITION,
    errorCode: codeOf(error),
    leaderId,
    leaderEpoch: epoch,
    unknownTaggedFields: null,
  }
}

export function readLeaderInfo(message: LeaderMessage, context: WireContext): LeaderInfo {
  const { errorCode, nodeEndpoints, topics } = message
  const partition = metadataPartitionOf(topics)
  if (errorCode !== ErrorCode.NONE || partition === undefined) return emptyLeaderInfo(errorCode)
  return {
    error: raftErrorOf(partition.errorCode),
    epoch: leaderEpoch(partition.leaderEpoch),
    leaderId: leaderIdOf(partition.leaderId),
    leaderEndpoints: leaderEndpointsOf(partition.leaderId, nodeEndpoints, context),
  }
}
