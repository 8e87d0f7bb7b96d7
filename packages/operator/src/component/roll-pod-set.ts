import { podKind } from '../kube/kinds.ts'
import { isPodReady, type Pod } from '../kube/objects.ts'
import { findReplacementRefusal } from '../pod-sets/check-replacement.ts'
import { isPodCurrent } from '../pod-sets/revision.ts'
import { podSetKind } from '../resources/kinds.ts'
import { annotation, label } from '../resources/labels.ts'
import type { StrimziPodSet } from '../resources/pod-set.ts'
import type { MetadataTemplate, Templates } from '../resources/shared.ts'
import { describePodProblem, summarizeProblems } from './pod-problem.ts'
import { deleteObject } from '../runtime/ownership.ts'
import type { OperatorContext } from '../runtime/context.ts'

const MANUAL = annotation.manualRollingUpdate

/**
 * Replaces at most one outdated pod of a component's StrimziPodSet. Returns what the rollout is waiting for, or
 * undefined once all pods are up to date and ready.
 */
export async function rollPodSet(
  context: OperatorContext,
  set: StrimziPodSet,
  observed: readonly Pod[],
  template: Templates | undefined,
): Promise<string | undefined> {
  const { api } = context
  const pods = observed.filter(
    ({ metadata }) => metadata.labels?.[label.controllerName] === set.metadata.name,
  )
  if (requestsRestart(set.metadata, template?.['podSet']?.metadata)) {
    // The annotation disappears from each pod as it is replaced, so each restarts once even if the operator crashes.
    for (const { metadata } of pods)
      await api.patch(podKind, metadata, { metadata: { annotations: { [MANUAL]: 'true' } } })
    await api.patch(podSetKind, set.metadata, { metadata: { annotations: { [MANUAL]: null } } })
    return `The pods of ${set.metadata.name} are about to be restarted.`
  }
  const listed = new Map(set.spec.pods.map((pod) => [pod.metadata.name, pod]))
  const isLeaving = ({ metadata }: Pod): boolean =>
    metadata.deletionTimestamp !== undefined || !listed.has(metadata.name)
  const missing = [...listed.keys()].filter((name) =>
    pods.every(({ metadata }) => metadata.name !== name),
  )
  const problems = [
    ...(set.status?.conditions ?? []).flatMap(({ message }) => message ?? []),
    ...missing.map((name) => `Pod ${name} does not exist yet.`),
    ...pods.filter(isLeaving).map(({ metadata }) => `Pod ${metadata.name} is being deleted.`),
    ...pods.filter((pod) => !isLeaving(pod) && !isPodReady(pod)).map(describePodProblem),
  ]
  const outdated = pods.filter((pod) => {
    const wanted = listed.get(pod.metadata.name)
    return (
      wanted &&
      !isLeaving(pod) &&
      (!isPodCurrent(pod, wanted) || requestsRestart(pod.metadata, wanted.metadata))
    )
  })
  // A pod that is not ready goes first and without waiting, because the change may be what repairs it.
  const next =
    outdated.find((pod) => !isPodReady(pod)) ?? (problems.length === 0 ? outdated[0] : undefined)
  if (next === undefined) return problems.length === 0 ? undefined : summarizeProblems(problems)
  const refusal = await findReplacementRefusal(api, [set], next)
  if (refusal !== undefined) return refusal
  await deleteObject(context, podKind, next.metadata, 'rolling restart')
  return `Pod ${next.metadata.name} is being replaced.`
}

/** An annotation that comes from a template does not count, because it would restart the pods forever. */
function requestsRestart(
  live: Pod['metadata'],
  template: MetadataTemplate | Pod['metadata'] | undefined,
): boolean {
  const [isSet, isTemplated] = [live, template].map(
    (one) => one?.annotations?.[MANUAL]?.toLowerCase() === 'true',
  )
  return isSet === true && isTemplated === false
}
