import { claimKind, podKind } from '../../kube/kinds.ts'
import { keyOf, type Pod } from '../../kube/objects.ts'
import { digestOf } from '../../runtime/digest.ts'
import type { ClusterPass } from '../cluster-pass.ts'
import { recordEvent } from '../events.ts'
import { claimsOfPod, type RestartReason } from './roll-nodes.ts'
import { deleteObject } from '../../runtime/ownership.ts'

const NOTES: Readonly<Record<RestartReason, string>> = {
  DeletePodAndPvc: 'an annotation requests empty volumes',
  GiveUpLostVolumes: 'an annotation discards its lost volumes',
  ManualRollingUpdate: 'an annotation requests a manual rolling update',
  KafkaCertificatesChanged: 'its certificates have changed',
  ConfigChangeRequiresRestart: 'its configuration has changed',
  PodHasOldRevision: 'its definition has changed',
  FileSystemResizeNeeded: 'a file system needs to be resized',
}

/** Deletes a pod so that its StrimziPodSet recreates it. Returns a sentence for the status. */
export async function restartPod(
  pass: ClusterPass,
  pod: Pod,
  reason: RestartReason,
): Promise<string> {
  const { context } = pass
  const note = `Pod ${pod.metadata.name} is being restarted: ${NOTES[reason]}.`
  await recordEvent(pass, {
    name: `${pod.metadata.name}.${digestOf(pod.metadata.uid ?? '')}`,
    type: 'Normal',
    action: 'StrimziInitiatedPodRestart',
    related: pod,
    reason,
    note,
  })
  if (reason === 'DeletePodAndPvc') {
    // Delete the PVCs first, because the annotation that requests their deletion is on the pod and disappears with
    // it. Kubernetes keeps the PVCs until the pod is gone, and starts no new pod on them.
    for (const claim of claimsOfPod(pod, pass.inventory.observed(claimKind))) {
      await deleteObject(context, claimKind, claim.metadata, NOTES[reason])
    }
  }
  await deleteObject(context, podKind, pod.metadata, NOTES[reason])
  context.logger.log('info', 'restarting a pod', { pod: keyOf(pod.metadata), reason })
  return note
}
