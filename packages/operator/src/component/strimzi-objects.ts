import type { KubeApi } from '../kube/api.ts'
import type { KubeObject } from '../kube/objects.ts'
import { type ComponentType, selectorLabels } from '../model/metadata.ts'
import type { DesiredObject } from '../model/plan.ts'
import { awaitAll } from '../runtime/await-all.ts'
import { componentKinds } from './build-objects.ts'
import { listObjects } from './inventory.ts'
import { isOwn, type Owner } from './owner.ts'
import { deleteObject } from '../runtime/ownership.ts'
import type { OperatorContext } from '../runtime/context.ts'

/** Whether another operator created the object for this owner. Labels do not show that, because users copy them. */
export function isFromStrimzi(owner: Owner, object: KubeObject): boolean {
  const { ownerReferences = [] } = object.metadata
  return (
    !isOwn(owner, object) && ownerReferences.some(({ uid }) => uid === owner.resource.metadata.uid)
  )
}

export async function listStrimziObjects(
  api: KubeApi,
  owner: Owner,
  type: ComponentType,
): Promise<DesiredObject[]> {
  const all = await listObjects(api, componentKinds, owner.namespace, selectorLabels(owner, type))
  return all.filter(({ object }) => isFromStrimzi(owner, object))
}

/**
 * Deletes the objects that Strimzi created for a component, so that their names become free. A component stores no
 * data, and an update would merge Samsa's containers with Strimzi's.
 */
export async function removeStrimziObjects(
  context: OperatorContext,
  owner: Owner,
  type: ComponentType,
): Promise<void> {
  const theirs = await listStrimziObjects(context.api, owner, type)
  await awaitAll(
    theirs.map(({ kind, object }) =>
      deleteObject(context, kind, object.metadata, 'takeover from Strimzi'),
    ),
  )
}
