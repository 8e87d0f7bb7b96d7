/**
 * Deletes the ClusterRoleBinding of `kafka-init`. It has no owner reference, so Kubernetes does not garbage-collect
 * it.
 */
import { clusterRoleBindingKind, type Kind } from '../kube/kinds.ts'
import { hasStatus, httpStatus } from '../kube/kube-error.ts'
import { keyOf, type KubeObject } from '../kube/objects.ts'
import { initBindingName } from '../model/init-container.ts'
import type { ComponentType } from '../model/metadata.ts'
import { label, managedSelector } from '../resources/labels.ts'
import type { OperatorContext } from '../runtime/context.ts'
import type { WorkQueue } from '../runtime/work-queue.ts'
import { isOwn, type OwnerName } from './owner.ts'
import { deleteObject } from '../runtime/ownership.ts'

/** By default, deletes the binding only if this operator created it. */
export async function removeInitBinding(
  context: OperatorContext,
  owner: OwnerName,
  type: ComponentType,
  isRemovable: (binding: KubeObject) => boolean = (binding) => isOwn(owner, binding),
): Promise<void> {
  await unlessForbidden(async () => {
    const binding = await context.api.get(clusterRoleBindingKind, {
      name: initBindingName(owner, type),
    })
    if (binding && isRemovable(binding))
      await deleteObject(context, clusterRoleBindingKind, binding.metadata, 'no pod needs it')
  })
}

/**
 * Queues every resource of this kind that has a binding. No watch event reports a resource that was deleted before
 * the operator started, and its binding must be removed.
 */
export async function queueBindingOwners(
  { api, logger }: OperatorContext,
  queue: WorkQueue,
  namespaces: readonly (string | undefined)[],
  kind: Kind,
): Promise<void> {
  try {
    const labels = `${managedSelector},${label.kind}=${kind.name}`
    const listing = await unlessForbidden(() => api.list(clusterRoleBindingKind, { labels }))
    for (const binding of listing?.items ?? []) {
      const name = binding.metadata.labels?.[label.cluster]
      const [subject] = (binding['subjects'] ?? []) as readonly { readonly namespace?: string }[]
      const namespace = subject?.namespace
      const isWatched = namespaces.some((one) => one === undefined || one === namespace)
      if (name && namespace && isWatched) queue.add(keyOf({ name, namespace }))
    }
  } catch (error) {
    logger.log('warn', `cannot list ClusterRoleBindings of deleted ${kind.plural}`, {
      reason: String(error),
    })
  }
}

/** Ignores 403 Forbidden, because the operator may have only namespaced permissions. */
async function unlessForbidden<Value>(request: () => Promise<Value>): Promise<Value | undefined> {
  try {
    return await request()
  } catch (error) {
    if (hasStatus(error, httpStatus.forbidden)) return undefined
    throw error
  }
}
