import { leaderEpoch, nodeId, ZERO_UUID } from '@samsa/base'
import type { PartitionImage } from '../../src/image/image.ts'

const NODE_ID = nodeId(1)

/** Builds the metadata of a partition that broker 1 leads. */
export function partitionImage(isr: readonly number[] = [NODE_ID]): PartitionImage {
  return {
    replicas: isr.map(nodeId),
    directories: isr.map(() => ZERO_UUID),
    isr: isr.map(nodeId),
    removingReplicas: [],
    addingReplicas: [],
    eligibleLeaderReplicas: [],
    lastKnownLeaderReplicas: [],
    leader: NODE_ID,
    leaderRecoveryState: 0,
    leaderEpoch: leaderEpoch(0),
    partitionEpoch: 0,
  }
}
