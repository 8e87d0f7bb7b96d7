import { messageOf } from '@samsa/base'
import { podKind, typeOf } from '../kube/kinds.ts'
import {
  type Condition,
  isPodReady,
  type Labels,
  type ObjectName,
  ownerReferenceTo,
  type Pod,
} from '../kube/objects.ts'
import { selectorOf } from '../kube/selector.ts'
import { podSetKind } from '../resources/kinds.ts'
import { label } from '../resources/labels.ts'
import type { StrimziPodSet } from '../resources/pod-set.ts'
import type { OperatorContext } from '../runtime/context.ts'
import type { PassResult } from '../runtime/work-queue.ts'
import { writeStatus } from '../runtime/write-status.ts'
import { isPodCurrent } from './revision.ts'
import { deleteObject, isCopy } from '../runtime/ownership.ts'

export type BeforePodChange = (pod: Pod) => Promise<void>

/**
 * Reconciles a StrimziPodSet. A failure for one pod does not block the others; it is written to the status, and the
 * reconciliation then rejects.
 */
export async function reconcilePodSet(
  context: OperatorContext,
  name: ObjectName,
  beforePodChange?: BeforePodChange,
): Promise<PassResult> {
  const { api } = context
  const scope = { namespace: name.namespace, labels: selectorOf(memberLabels(name)) }
  const [set, { items }] = await Promise.all([api.get(podSetKind, name), api.list(podKind, scope)])
  if (set?.metadata.labels?.[label.managed] !== 'true') return {}
  if (set.metadata.deletionTimestamp !== undefined || isCopy(set)) return {}

  const members = items.filter((pod) => isAdoptable(pod) && !isCopy(pod))
  const live = new Map(members.map((pod) => [pod.metadata.name, pod]))
  const listed = new Map(set.spec.pods.map((pod) => [pod.metadata.name, pod]))
  const names = [...new Set([...listed.keys(), ...live.keys()])]
  const missing = set.spec.pods.find(({ metadata }) => !live.has(metadata.name))
  if (missing !== undefined) await beforePodChange?.(podOf(set, missing))
  const outcomes = await Promise.allSettled(
    names.map((pod) => reconcilePod(context, set, listed.get(pod), live.get(pod))),
  )
  const pods = outcomes.flatMap((it) => (it.status === 'fulfilled' ? (it.value ?? []) : []))
  const failed = outcomes.find((outcome) => outcome.status === 'rejected')
  await writeStatus(context, podSetKind, set, {
    conditions: failed ? [errorCondition(names[outcomes.indexOf(failed)]!, failed.reason)] : [],
    observedGeneration: set.metadata.generation,
    pods: listed.size,
    readyPods: pods.filter(isPodReady).length,
    currentPods: pods.filter((pod) => isPodCurrent(pod, listed.get(pod.metadata.name)!)).length,
  })
  if (failed) throw failed.reason
  return {}
}

/** Creates, deletes or adopts one pod. Returns the pod if the StrimziPodSet lists it and it is not being deleted. */
async function reconcilePod(
  context: OperatorContext,
  set: StrimziPodSet,
  listed: Pod | undefined,
  live: Pod | undefined,
): Promise<Pod | undefined> {
  const { api } = context
  if (live === undefined) return listed && api.create(podKind, podOf(set, listed))
  if (live.metadata.deletionTimestamp !== undefined) return undefined
  const phase = live.status?.phase
  if (listed === undefined || phase === 'Failed' || phase === 'Succeeded') {
    // Deleting the pod triggers another reconciliation, which recreates it if the StrimziPodSet still lists it.
    const reason = listed ? `its phase is ${phase}` : 'its StrimziPodSet no longer lists it'
    await deleteObject(context, podKind, live.metadata, reason)
    return undefined
  }
  const { ownerReferences: owners = [], resourceVersion } = live.metadata
  if (owners.some(({ uid }) => uid === set.metadata.uid)) return live
  const others = owners.filter(({ kind }) => kind !== podSetKind.name)
  const ownerReferences = [...others, ownerReferenceTo(set, true)]
  return api.patch(podKind, live.metadata, { metadata: { resourceVersion, ownerReferences } })
}

function memberLabels(set: ObjectName): Labels {
  return { [label.controllerName]: set.name, [label.managed]: 'true' }
}

/** Whether a StrimziPodSet may adopt the pod: false if it belongs to another kind of Kubernetes controller. */
function isAdoptable({ metadata }: Pod): boolean {
  const owners = metadata.ownerReferences ?? []
  return owners.every(({ controller, kind }) => controller !== true || kind === podSetKind.name)
}

export function podOf(set: StrimziPodSet, listed: Pod): Pod {
  const metadata = {
    ...listed.metadata,
    namespace: set.metadata.namespace,
    labels: { ...listed.metadata.labels, ...memberLabels(set.metadata) },
    ownerReferences: [ownerReferenceTo(set, true)],
  }
  return { ...listed, ...typeOf(podKind), metadata }
}

function errorCondition(pod: string, error: unknown): Condition {
  const cause = messageOf(error)
  const message = `Cannot create or update pod ${pod}: ${cause}`
  return { type: 'Error', status: 'True', reason: 'KubernetesClientException', message }
}
