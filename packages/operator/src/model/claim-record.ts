/**
 * Backs up a node pool's state (cluster ID, node IDs, storage) in an annotation on each of its PVCs. PVCs can
 * outlive their StrimziPodSet, and their data can be reused only by the same nodes of the same cluster.
 */
import type { PersistentVolumeClaim } from '../kube/objects.ts'
import { annotation, label } from '../resources/labels.ts'
import { podName } from './names.ts'
import type { ClusterPlan, PoolPlan } from './plan.ts'
import { type ClaimRecord, parsedAnnotation } from './remembered-pools.ts'
import { claimName, dataVolumesOf, isPersistent } from './volumes.ts'

export function recordOf(plan: ClusterPlan, pool: PoolPlan, clusterId: string): ClaimRecord {
  const { name, nodeIds, spec } = pool
  return {
    clusterId,
    pool: name,
    nodeIds,
    brokerIds: spec.roles.includes('broker') ? nodeIds : [],
    storage: spec.storage,
    voters: plan.nodes.filter(({ isController }) => isController).map((node) => node.podName),
  }
}

/** Reads the pool state stored on a PVC; undefined if no node uses the PVC any more or it is being deleted. */
export function recordIn({ metadata }: PersistentVolumeClaim): ClaimRecord | undefined {
  if (metadata.deletionTimestamp !== undefined) return undefined
  const found = parsedAnnotation(metadata.annotations?.[annotation.claimRecord])
  const record = found as ClaimRecord | undefined
  const isWhole = [record?.nodeIds, record?.brokerIds, record?.voters].every(Array.isArray)
  return isWhole && record?.pool === metadata.labels?.[label.poolName] ? record : undefined
}

/**
 * Returns the cluster ID recorded on the controller volumes that the new cluster would reuse. Broker volumes are
 * ignored: with the old ID but without the old metadata, brokers would delete their partitions.
 */
export function keptClusterId(
  plan: ClusterPlan,
  claims: readonly PersistentVolumeClaim[],
): string | undefined {
  const isOfVoter = (claim: PersistentVolumeClaim): boolean => {
    const record = recordIn(claim)
    const pool = plan.pools.find(({ name }) => name === record?.pool)
    if (record === undefined || pool === undefined) return false
    const volumes = dataVolumesOf(pool.spec.storage).filter(isPersistent)
    return record.nodeIds
      .map((id) => podName(plan.name, pool.name, id))
      .filter((pod) => record.voters.includes(pod))
      .some((pod) => volumes.some((volume) => claimName(volume, pod) === claim.metadata.name))
  }
  const claim = claims.find(isOfVoter)
  return claim && recordIn(claim)?.clusterId
}
