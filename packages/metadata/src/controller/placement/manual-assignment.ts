import { type NodeId, nodeId } from '@samsa/base'
import { ErrorCode } from '@samsa/protocol'
import type { ClusterImage } from '../../image/image.ts'
import type { ApiError } from '../api-error.ts'
import { isActive } from './new-partition.ts'

const invalidAssignment = (message: string): ApiError => ({
  errorCode: ErrorCode.INVALID_REPLICA_ASSIGNMENT,
  message,
})

/**
 * Validates a client's manual replica assignment for one partition, and returns undefined if it is valid. The
 * replication factor to match is that of the topic's other partitions, if there are any. A broker whose directories
 * are all cordoned is allowed, because cordons apply only to automatic placement (KIP-1066).
 */
export function validateManualAssignment(
  cluster: ClusterImage,
  brokerIds: readonly number[],
  replicationFactor: number | undefined,
): ApiError | undefined {
  const what = 'The manual partition assignment includes'
  if (brokerIds.length === 0) return invalidAssignment(`${what} an empty replica list.`)
  let previous: number | undefined
  for (const id of [...brokerIds].sort((a, b) => a - b)) {
    const broker = cluster.brokers.get(nodeId(id))
    if (broker === undefined) {
      return invalidAssignment(`${what} broker ${id}, but no such broker is registered.`)
    }
    if (id === previous) return invalidAssignment(`${what} the broker ${id} more than once.`)
    previous = id
  }
  if (replicationFactor === undefined || brokerIds.length === replicationFactor) return undefined
  return invalidAssignment(
    `${what} a partition with ${brokerIds.length} replica(s), but this is not consistent with ` +
      `previous partitions, which have ${replicationFactor} replica(s).`,
  )
}

/** Returns an error if none of the manually assigned brokers is active. */
export function checkAnyBrokerActive(
  cluster: ClusterImage,
  brokerIds: readonly NodeId[],
  partition: number,
): ApiError | undefined {
  if (brokerIds.some((id) => isActive(cluster, id))) return undefined
  return invalidAssignment(
    `All brokers specified in the manual partition assignment for partition ${partition} are ` +
      'fenced or in controlled shutdown.',
  )
}
