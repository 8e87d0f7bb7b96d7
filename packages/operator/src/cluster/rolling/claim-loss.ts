import { claimKind, podKind } from '../../kube/kinds.ts'
import type { PersistentVolumeClaim, Pod } from '../../kube/objects.ts'
import { dataClaimNamesIn } from '../../model/volumes.ts'
import { annotation } from '../../resources/labels.ts'
import type { ClusterPass } from '../cluster-pass.ts'
import { boundedList } from '../../runtime/bounded-list.ts'
import { warnWithEvent } from '../events.ts'
import { claimsOfPod, isAnnotated, type RestartReason } from './roll-nodes.ts'

/**
 * Blocks the restart of a pod whose PVC was deleted (rule 11 in `next-restart.ts`), and returns the status message.
 * Kubernetes keeps a deleted PVC while its pod exists, so after an accidental prune a rolling restart would wipe
 * one node after another.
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
    `Pod ${pod.metadata.name} cannot be restarted yet: its PersistentVolumeClaim ${deleted.metadata.name} ` +
    'was deleted, and a restart would remove the volume. Save its data, then annotate the pod with ' +
    `${annotation.deletePodAndClaims}=true.`
  )
}

/**
 * Warns about deleted PVCs even if no restart is pending, because an eviction or a machine failure also ends the
 * pod and loses the data.
 */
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

/**
 * Whether a pod is running and not being deleted. This excludes a pod created after its PVC was deleted, which
 * cannot start and has no data to lose.
 */
function isUsingVolumes({ metadata, status }: Pod): boolean {
  const isLeaving =
    metadata.deletionTimestamp !== undefined || isAnnotated(metadata, annotation.deletePodAndClaims)
  return status?.phase === 'Running' && !isLeaving
}

/**
 * Whether a pod's PVC was deleted while in use. If its finalizer was removed, the PVC disappears immediately and
 * the operator creates a new one that the pod does not use.
 */
function isDeletedUnder({ status }: Pod, claim: PersistentVolumeClaim | undefined): boolean {
  if (claim === undefined || claim.metadata.deletionTimestamp !== undefined) return true
  const scheduled = status?.conditions?.find(
    ({ type }) => type === 'PodScheduled',
  )?.lastTransitionTime
  return scheduled !== undefined && (claim.metadata.creationTimestamp ?? '') > scheduled
}
