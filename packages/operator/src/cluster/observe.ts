import type { KubeApi } from '../kube/api.ts'
import {
  claimKind,
  configMapKind,
  deploymentKind,
  disruptionBudgetKind,
  type Kind,
  networkPolicyKind,
  podKind,
  roleBindingKind,
  roleKind,
  secretKind,
  serviceAccountKind,
  serviceKind,
} from '../kube/kinds.ts'
import type { KubeObject, Labels } from '../kube/objects.ts'
import { selectorOf } from '../kube/selector.ts'
import type { DesiredObject } from '../model/plan.ts'
import { nodePoolKind, podSetKind } from '../resources/kinds.ts'
import { label } from '../resources/labels.ts'
import type { KafkaNodePool } from '../resources/node-pool.ts'
import { awaitAll } from './await-all.ts'

export interface ClusterName {
  readonly name: string
  readonly namespace: string
}

/**
 * The Kubernetes object kinds whose changes trigger a reconciliation. Changes to other kinds are corrected by the
 * next reconciliation.
 */
export const watchedKinds: readonly Kind[] = [
  podKind,
  podSetKind,
  serviceKind,
  secretKind,
  configMapKind,
  claimKind,
  deploymentKind,
]

const listedKinds: readonly Kind[] = [
  ...watchedKinds,
  serviceAccountKind,
  roleKind,
  roleBindingKind,
  networkPolicyKind,
  disruptionBudgetKind,
]

/**
 * The labels on every object that the operator creates for a cluster. The `strimzi.io/kind` label distinguishes
 * these objects from the cluster's KafkaUser Secrets.
 */
export function ownLabels(cluster: string): Labels {
  return { [label.cluster]: cluster, [label.kind]: 'Kafka', [label.managed]: 'true' }
}

export function isOwn(cluster: string, { metadata }: KubeObject): boolean {
  return Object.entries(ownLabels(cluster)).every(
    ([key, value]) => metadata.labels?.[key] === value,
  )
}

/** Lists all objects that the operator has created for a cluster in its namespace. */
export function listOwn(api: KubeApi, cluster: ClusterName): Promise<DesiredObject[]> {
  return listObjects(api, cluster.namespace, ownLabels(cluster.name))
}

/** Lists the objects with these labels, of all kinds that a cluster consists of. */
export async function listObjects(
  api: KubeApi,
  namespace: string,
  labels: Labels,
): Promise<DesiredObject[]> {
  const scope = { namespace, labels: selectorOf(labels) }
  const lists = listedKinds.map(async (kind) => {
    const { items } = await api.list(kind, scope)
    return items.map((object) => ({ kind, object }))
  })
  return (await awaitAll(lists)).flat()
}

/** Lists a cluster's node pools. An empty cluster name selects the pools without a cluster label. */
export async function listPools(
  api: KubeApi,
  { name, namespace }: ClusterName,
): Promise<readonly KafkaNodePool[]> {
  const labels = name === '' ? `!${label.cluster}` : selectorOf({ [label.cluster]: name })
  return (await api.list(nodePoolKind, { namespace, labels })).items
}
