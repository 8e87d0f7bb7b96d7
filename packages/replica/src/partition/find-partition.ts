import { ErrorCode } from '@samsa/protocol'
import type { LocalPartition } from './local-partition.ts'
import type { ReplicaManager } from './replica-manager.ts'

/** Returns the partition if this node can serve it as leader, or else the error code. */
export function findLeaderOrError(
  replicas: ReplicaManager,
  topic: string,
  index: number,
  currentLeaderEpoch: number,
): LocalPartition | number {
  const partition = findReplicaOrError(replicas, topic, index, currentLeaderEpoch)
  if (typeof partition === 'number') return partition
  return partition.errorCode === ErrorCode.NONE ? partition : partition.errorCode
}

/** Returns the partition if this node has its log open as leader or follower, or else the error code. */
export function findReplicaOrError(
  replicas: ReplicaManager,
  topic: string,
  index: number,
  currentLeaderEpoch: number,
): LocalPartition | number {
  const partition = replicas.topic(topic)?.partitions[index]
  if (partition === undefined) return replicas.absence(topic, index)
  const { errorCode } = partition
  if (errorCode !== ErrorCode.NONE && errorCode !== ErrorCode.NOT_LEADER_OR_FOLLOWER)
    return errorCode
  const epochError = partition.checkLeaderEpoch(currentLeaderEpoch)
  if (epochError !== ErrorCode.NONE) return epochError
  return partition.isOpen ? partition : errorCode
}

/** Maps an exception from a log operation to the error code for the client. */
export function codeOfLogFailure(error: unknown): number {
  const code = (error as { code?: unknown }).code
  return code === 'LOG_CORRUPT_BATCH' ? ErrorCode.CORRUPT_MESSAGE : ErrorCode.KAFKA_STORAGE_ERROR
}
