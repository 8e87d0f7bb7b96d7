import { isoTime } from '@samsa/base'
import { claimKind, eventKind, podKind, typeOf } from '../../kube/kinds.ts'
import { httpStatus, KubeError } from '../../kube/kube-error.ts'
import { keyOf, type KubeObject, type Pod } from '../../kube/objects.ts'
import { label } from '../../resources/labels.ts'
import { digestOf } from '../../runtime/digest.ts'
import type { ClusterPass } from '../cluster-pass.ts'
import { claimsOfPod, type RestartReason } from './roll-nodes.ts'

const NOTES: Readonly<Record<RestartReason, string>> = {
  DeletePodAndPvc: 'an annotation asks for empty volumes',
  ManualRollingUpdate: 'an annotation asks for it',
  KafkaCertificatesChanged: 'its certificates have changed',
  ConfigChangeRequiresRestart: 'its configuration has changed',
  PodHasOldRevision: 'its definition has changed',
  FileSystemResizeNeeded: 'a file system has to grow',
}

/** Resolves to a sentence for the status. The pod's set makes it anew. */
export async function restartPod(
  pass: ClusterPass,
  pod: Pod,
  reason: RestartReason,
): Promise<string> {
  const { api, logger } = pass.context
  const note = `Pod ${pod.metadata.name} is being restarted: ${NOTES[reason]}.`
  await recordEvent(pass, pod, reason, note)
  if (reason === 'DeletePodAndPvc') {
    // The claims first: the wish ends with the pod. Kubernetes keeps them until then, and starts no pod on them.
    for (const claim of claimsOfPod(pod, pass.inventory.observed(claimKind))) {
      await api.delete(claimKind, claim.metadata)
    }
  }
  await api.delete(podKind, pod.metadata)
  logger.log('info', 'restarting a pod', { pod: keyOf(pod.metadata), reason })
  return note
}

/** Named after the pod's uid, so that a pass which is taken again makes no second one. */
async function recordEvent(
  { context, kafka }: ClusterPass,
  pod: Pod,
  reason: RestartReason,
  note: string,
): Promise<void> {
  const { name, namespace, uid = '' } = pod.metadata
  const labels = { [label.cluster]: kafka.metadata.name, [label.managed]: 'true' }
  try {
    await context.api.create(eventKind, {
      ...typeOf(eventKind),
      metadata: { name: `${name}.${digestOf(uid)}`, namespace, labels },
      eventTime: `${isoTime(context.clock.wallMs()).slice(0, 19)}.000000Z`,
      type: 'Normal',
      action: 'StrimziInitiatedPodRestart',
      reportingController: 'strimzi.io/cluster-operator',
      reportingInstance: 'samsa-cluster-operator',
      regarding: referenceTo(kafka),
      related: referenceTo(pod),
      reason,
      note,
    })
  } catch (error) {
    if (!(error instanceof KubeError)) throw error
    if (error.status === httpStatus.conflict) return
    context.logger.log('warn', 'cannot record a restart', { pod: name, cause: error.message })
  }
}

function referenceTo({ apiVersion, kind, metadata: { name, namespace, uid } }: KubeObject): object {
  return { apiVersion, kind, name, namespace, uid }
}
