import { deploymentKind, podKind } from '../kube/kinds.ts'
import { type Deployment, isPodReady, type Pod } from '../kube/objects.ts'
import type { DesiredObject } from '../model/plan.ts'
import { listPodReferences } from '../model/references.ts'
import { label } from '../resources/labels.ts'
import { buildObjects } from './build-objects.ts'
import { rejectMissingReferences } from './check-references.ts'
import type { Component } from './component.ts'
import { type Inventory, ofKind } from './inventory.ts'
import type { Owner } from './owner.ts'
import { describePodProblem, summarizeProblems } from './pod-problem.ts'

export interface AppliedComponents {
  /** The live state of the components' objects. */
  readonly objects: readonly DesiredObject[]
  /** Explains which pods are not up to date and ready yet; undefined once all are. */
  readonly pending: string | undefined
}

/** Applies the objects of an owner's components. Rejects with `InvalidResourceError` or `KubeError`. */
export async function applyComponents(
  inventory: Inventory,
  owner: Owner,
  components: readonly Component[],
): Promise<AppliedComponents> {
  const wanted = components.flatMap((one) => buildObjects(owner, one))
  const references = listPodReferences(wanted.map(({ object }) => object))
  await rejectMissingReferences(inventory, owner.namespace, references)
  const objects = await inventory.applyAll(wanted)
  const pods = inventory.observed(podKind)
  const problems = ofKind(deploymentKind, objects).flatMap((one) => describeRollout(one, pods))
  return { objects, pending: problems.length === 0 ? undefined : summarizeProblems(problems) }
}

function describeRollout(deployment: Deployment, pods: readonly Pod[]): string[] {
  if (isRolledOut(deployment)) return []
  const { name, labels } = deployment.metadata
  const unready = pods.filter(
    (pod) => pod.metadata.labels?.[label.name] === labels?.[label.name] && !isPodReady(pod),
  )
  return [`Deployment ${name} is not rolled out yet.`, ...unready.map(describePodProblem)]
}

function isRolledOut({ metadata, spec, status = {} }: Deployment): boolean {
  const { observedGeneration, replicas = 0, updatedReplicas = 0, readyReplicas = 0 } = status
  const counts = [replicas, updatedReplicas, readyReplicas]
  const isCounted = observedGeneration === metadata.generation
  return isCounted && counts.every((count) => count === (spec.replicas ?? 1))
}
