import { givenSecretNames } from '../certificates/plan-certificates.ts'
import { claimKind, configMapKind, podKind, secretKind, serviceKind } from '../kube/kinds.ts'
import type { PersistentVolumeClaim, Pod } from '../kube/objects.ts'
import { needsInitBinding } from '../model/init-container.ts'
import type { ClusterPlan, DesiredObject } from '../model/plan.ts'
import { podSetKind } from '../resources/kinds.ts'
import { annotation } from '../resources/labels.ts'
import { awaitAll } from '../runtime/await-all.ts'
import type { ClusterPass, PassWait } from './cluster-pass.ts'
import { removeInitBinding } from '../component/init-binding.ts'
import { caSecretNames } from './needed-names.ts'
import { claimsOfPod } from './rolling/roll-nodes.ts'
import { deleteObject } from '../runtime/ownership.ts'

/**
 * Deletes the operator's objects that this reconciliation did not apply. Must run after all steps that apply
 * objects.
 */
export async function removeUnwanted(
  { context, inventory, findings }: ClusterPass,
  plan: ClusterPlan,
): Promise<PassWait | undefined> {
  const keptSecrets = new Set([...caSecretNames(plan.name), ...givenSecretNames(plan)])
  const unwanted = inventory
    .unwanted()
    .filter((one) => isRemovable(one, keptSecrets))
    .filter(({ kind }) => kind !== claimKind || findings.keepsClaims !== true)
  // Keep the objects that any pod uses. Also count the pods that a StrimziPodSet listed before this reconciliation,
  // because they may be about to start.
  const listed = inventory.observed(podSetKind).flatMap(({ spec }) => spec.pods)
  const pods = [...inventory.observed(podKind), ...listed]
  const free = unwanted.filter((one) => !pods.some((pod) => isUsedBy(pod, one)))
  // Delete Services last: the operator looks for leftover routes only while their Services exist.
  for (const isService of [false, true]) {
    const wave = free.filter(({ kind }) => (kind === serviceKind) === isService)
    await awaitAll(
      wave.map(({ kind, object }) =>
        deleteObject(context, kind, object.metadata, 'its Kafka no longer needs it'),
      ),
    )
  }
  if (!needsInitBinding(plan)) await removeInitBinding(context, plan, 'kafka')
  const user = pods.find((pod) => unwanted.some((one) => isUsedBy(pod, one)))
  return user && { message: `Pod ${user.metadata.name} is being removed.` }
}

function isRemovable({ kind, object }: DesiredObject, keptSecrets: ReadonlySet<string>): boolean {
  const { name, annotations, deletionTimestamp } = object.metadata
  // Skip pods: their StrimziPodSet or Deployment deletes them.
  if (kind === podKind || deletionTimestamp !== undefined) return false
  if (kind === claimKind) return annotations?.[annotation.deleteClaim] === 'true'
  return kind !== secretKind || !keptSecrets.has(name)
}

function isUsedBy(pod: Pod, { kind, object }: DesiredObject): boolean {
  const { name } = object.metadata
  if (kind === configMapKind || kind === secretKind) return name === pod.metadata.name
  return kind === claimKind && claimsOfPod(pod, [object as PersistentVolumeClaim]).length > 0
}
