import type { PersistentVolumeClaim, Pod } from '../../kube/objects.ts'
import { annotation } from '../../resources/labels.ts'
import { claimsOfPod, type RestartReason } from './roll-nodes.ts'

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
