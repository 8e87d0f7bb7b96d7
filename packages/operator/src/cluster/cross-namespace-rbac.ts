import { isOwn, ownLabels } from '../component/owner.ts'
import { type Kind, roleBindingKind, roleKind } from '../kube/kinds.ts'
import { httpStatus, KubeError } from '../kube/kube-error.ts'
import { keyOf, type KubeObject, type ObjectName } from '../kube/objects.ts'
import { selectorOf } from '../kube/selector.ts'
import { entityBindingName, entityOperatorName } from '../model/names.ts'
import type { DesiredObject } from '../model/plan.ts'
import type { OperatorContext } from '../runtime/context.ts'
import type { PassOptions } from './cluster-pass.ts'
import { type ClusterName, clusterOwner } from './observe.ts'
import { releaseTopics } from './release-topics.ts'
import { deleteObject } from '../runtime/ownership.ts'

const UNWATCHED = 'the Entity Operator no longer watches its namespace'

/**
 * Removes an Entity Operator's RBAC objects from namespaces that it no longer watches. Kubernetes cannot
 * garbage-collect them, because owner references do not work across namespaces. The RoleBinding is deleted last,
 * because only it shows which cluster the objects belong to.
 */
export async function removeCrossNamespaceRbac(
  context: OperatorContext,
  { namespaces, settings }: PassOptions,
  cluster: ClusterName,
  wanted: readonly DesiredObject[] | 'deleted',
): Promise<void> {
  if (!settings.allowsWatchedNamespace || cluster.name === '') return
  const { api } = context
  const isDeleted = wanted === 'deleted'
  const isWanted = (kind: Kind, name: ObjectName): boolean =>
    !isDeleted &&
    wanted.some((one) => one.kind === kind && keyOf(one.object.metadata) === keyOf(name))
  const labels = selectorOf(ownLabels(clusterOwner(cluster)))
  const names = [entityBindingName(cluster.name, 'topic'), entityBindingName(cluster.name, 'user')]
  const removeIn = async (scope: string | undefined): Promise<void> => {
    const { items } = await api.list(roleBindingKind, { namespace: scope, labels })
    for (const { metadata } of items.filter((binding) => isInOtherNamespace(cluster, binding))) {
      if (isWanted(roleBindingKind, metadata) || !names.includes(metadata.name)) continue
      const { namespace = '' } = metadata
      const role = { name: entityOperatorName(cluster.name), namespace }
      const unwanted = isWanted(roleKind, role) ? undefined : await api.get(roleKind, role)
      if (unwanted !== undefined && isOwn(clusterOwner(cluster), unwanted))
        await deleteObject(context, roleKind, unwanted.metadata, UNWATCHED)
      if (metadata.name === entityBindingName(cluster.name, 'topic')) {
        await releaseTopics(context, { name: cluster.name, namespace })
      }
      await deleteObject(context, roleBindingKind, metadata, UNWATCHED)
    }
  }
  for (const namespace of namespaces) {
    // A failed cleanup in another namespace must not block this Kafka cluster's reconciliation. The next
    // reconciliation retries the cleanup.
    await removeIn(namespace).catch((error: unknown) => {
      const isElsewhere = namespace !== undefined && namespace !== cluster.namespace
      if (!(error instanceof KubeError) || !isElsewhere) throw error
      const isGone = error.status === httpStatus.forbidden || error.status === httpStatus.notFound
      // If the `Kafka` has been deleted, rethrow the error so that the cleanup is retried. Nothing else would
      // trigger another reconciliation.
      if (isDeleted && !isGone) throw error
      context.logger.log('warn', 'cannot remove unused role bindings', {
        namespace,
        reason: error.message,
      })
    })
  }
}

function isInOtherNamespace({ namespace }: ClusterName, binding: KubeObject): boolean {
  const [subject] = (binding['subjects'] ?? []) as readonly ObjectName[]
  return binding.metadata.namespace !== namespace && subject?.namespace === namespace
}
