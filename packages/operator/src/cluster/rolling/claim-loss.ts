import { claimKind, podKind } from '../../kube/kinds.ts'
import type { PersistentVolumeClaim, Pod } from '../../kube/objects.ts'
import { dataClaimNamesIn } from '../../model/volumes.ts'
import { annotation } from '../../resources/labels.ts'
import type { ClusterPass } from '../cluster-pass.ts'
import { boundedList, warnWithEvent } from '../events.ts'
import { claimsOfPod, isAnnotated, type RestartReason } from './roll-nodes.ts'

/**
 * Rule 11, as a sentence for the status. Kubernetes keeps a deleted claim while its pod is there, so after a prune by
 * mistake the next roll would empty one node after the other.
 */
export function claimLossOf(
  pod: Pod,
  reasons: readonly RestartReason[],
  claims: readonly PersistentVolumeClaim[],
): string | undefined {
  if (reasons.includes('DeletePodAndPvc')) return undefined
  const deleted = claimsOfPod(pod, claims).find(({ metadata }) => metadata.deletionTimestamp)
  if (deleted === undefined) return undefined
  return (
    `Pod ${pod.metadata.name} waits for its restart: its claim ${deleted.metadata.name} has been deleted, and would ` +
    `go with it. Save its data, then give it up with the annotation ${annotation.deletePodAndClaims}=true on the pod.`
  )
}

/** Does not wait for a roll: an eviction or a failed machine ends the pod too, and the data with it. */
export async function warnOfDeletedClaims(pass: ClusterPass): Promise<void> {
  const { inventory } = pass
  const deleted: string[] = []
  for (const pod of inventory.observed(podKind).filter(isUsingVolumes)) {
    const { namespace } = pod.metadata
    for (const name of dataClaimNamesIn(pod)) {
      if (isDeletedUnder(pod, await inventory.find(claimKind, { name, namespace })))
        deleted.push(name)
    }
  }
  if (deleted.length === 0) return
  await warnWithEvent(pass, {
    reason: 'PvcDeleted',
    message:
      `PersistentVolumeClaims of running pods have been deleted: ${boundedList(deleted, String)}. ` +
      'The data of each may be deleted when its pod ends. Do not delete or evict these pods. ' +
      'To keep the data, first set persistentVolumeReclaimPolicy: Retain on their PersistentVolumes. To replace a ' +
      `volume with an empty one, annotate its pod with ${annotation.deletePodAndClaims}=true: partitions without ` +
      'another replica then lose their records.',
  })
}

/** A pod that is created after its claim's deletion cannot start, and has no data to lose. */
function isUsingVolumes({ metadata, status }: Pod): boolean {
  const isLeaving =
    metadata.deletionTimestamp !== undefined || isAnnotated(metadata, annotation.deletePodAndClaims)
  return status?.phase === 'Running' && !isLeaving
}

/** A claim whose finalizer was removed is gone at once, and the operator creates another that the pod does not use. */
function isDeletedUnder({ status }: Pod, claim: PersistentVolumeClaim | undefined): boolean {
  if (claim === undefined || claim.metadata.deletionTimestamp !== undefined) return true
  const scheduled = status?.conditions?.find(
    ({ type }) => type === 'PodScheduled',
  )?.lastTransitionTime
  return scheduled !== undefined && (claim.metadata.creationTimestamp ?? '') > scheduled
}
