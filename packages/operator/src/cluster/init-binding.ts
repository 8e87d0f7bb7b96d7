/** The ClusterRoleBinding of `kafka-init` has no owner, so the operator removes it itself. */
import type { KubeApi } from '../kube/api.ts'
import { clusterRoleBindingKind } from '../kube/kinds.ts'
import { hasStatus, httpStatus } from '../kube/kube-error.ts'
import type { KubeObject } from '../kube/objects.ts'
import { initBindingName } from '../model/names.ts'
import { label, managedSelector } from '../resources/labels.ts'
import { type ClusterName, isOwn } from './observe.ts'

export async function removeInitBinding(api: KubeApi, cluster: ClusterName): Promise<void> {
  await unlessForbidden(async () => {
    const binding = await api.get(clusterRoleBindingKind, { name: initBindingName(cluster) })
    if (binding && isOwn(cluster.name, binding)) {
      await api.delete(clusterRoleBindingKind, binding.metadata)
    }
  })
}

/** The clusters that have one: a `Kafka` may have been deleted while no operator ran. */
export async function clustersWithInitBinding(api: KubeApi): Promise<ClusterName[]> {
  const labels = `${managedSelector},${label.kind}=Kafka`
  const listing = await unlessForbidden(() => api.list(clusterRoleBindingKind, { labels }))
  return listing?.items.flatMap(clusterOf) ?? []
}

function clusterOf(binding: KubeObject): ClusterName[] {
  const name = binding.metadata.labels?.[label.cluster]
  const [subject] = (binding['subjects'] ?? []) as readonly { readonly namespace?: string }[]
  return name && subject?.namespace ? [{ name, namespace: subject.namespace }] : []
}

/** An operator may run with rights in its namespaces alone. */
async function unlessForbidden<Value>(ask: () => Promise<Value>): Promise<Value | undefined> {
  try {
    return await ask()
  } catch (error) {
    if (hasStatus(error, httpStatus.forbidden)) return undefined
    throw error
  }
}
