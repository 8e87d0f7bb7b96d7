import { type Deployment, isPodReady, type Pod } from '../kube/objects.ts'
import { selectorLabels } from '../model/metadata.ts'
import { isPodCurrent } from '../pod-sets/revision.ts'
import { label } from '../resources/labels.ts'
import type { StrimziPodSet } from '../resources/pod-set.ts'
import type { PassWait } from './cluster-pass.ts'
import { describePodProblem } from './pod-problem.ts'

const SHOWN_PROBLEMS_MAX = 5

/**
 * Returns why the Kafka pods are not ready yet; undefined once every pod in the StrimziPodSets is ready and up to
 * date.
 */
export function awaitNodes(
  sets: readonly StrimziPodSet[],
  pods: readonly Pod[],
): PassWait | undefined {
  const live = new Map(pods.map((pod) => [pod.metadata.name, pod]))
  const errors = sets.flatMap(({ status }) =>
    (status?.conditions ?? []).flatMap((it) => (it.type === 'Error' ? (it.message ?? []) : [])),
  )
  const problems = sets
    .flatMap(({ spec }) => spec.pods)
    .flatMap((listed) => {
      const { name } = listed.metadata
      const pod = live.get(name)
      if (pod === undefined) return `Pod ${name} does not exist yet.`
      if (!isPodReady(pod)) return describePodProblem(pod)
      return isPodCurrent(pod, listed) ? [] : `Pod ${name} needs a restart to apply a change.`
    })
  return problems.length === 0 ? undefined : waitOf([...errors, ...problems])
}

/**
 * Returns why the Entity Operator is not ready yet; undefined once all pods of its Deployment are up to date and
 * ready.
 */
export function awaitEntityOperator(
  cluster: string,
  deployment: Deployment | undefined,
  pods: readonly Pod[],
): PassWait | undefined {
  if (deployment === undefined || isRolledOut(deployment)) return undefined
  const component = selectorLabels({ name: cluster }, 'entity-operator')[label.name]
  const unready = pods.filter(
    (pod) => pod.metadata.labels?.[label.name] === component && !isPodReady(pod),
  )
  const rolling = `Deployment ${deployment.metadata.name} is not rolled out yet.`
  return waitOf([rolling, ...unready.map(describePodProblem)])
}

function isRolledOut({ metadata, spec, status = {} }: Deployment): boolean {
  const { observedGeneration, replicas = 0, updatedReplicas = 0, readyReplicas = 0 } = status
  const counts = [replicas, updatedReplicas, readyReplicas]
  const isCounted = observedGeneration === metadata.generation
  return isCounted && counts.every((count) => count === (spec.replicas ?? 1))
}

function waitOf(problems: readonly string[]): PassWait {
  const shown = problems.slice(0, SHOWN_PROBLEMS_MAX)
  const omittedCount = problems.length - shown.length
  return {
    message: [...shown, ...(omittedCount > 0 ? [`And ${omittedCount} more.`] : [])].join(' '),
  }
}
