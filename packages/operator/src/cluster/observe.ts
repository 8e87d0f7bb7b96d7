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
import type { Desired } from '../model/plan.ts'
import { nodePoolKind, podSetKind } from '../resources/kinds.ts'
import { label } from '../resources/labels.ts'
import type { KafkaNodePool } from '../resources/node-pool.ts'
import { allEnded } from './all-ended.ts'

export interface ClusterName {
  readonly name: string
  readonly namespace: string
}

/** A change of one of these wakes a pass. The other kinds are put right at the next one. */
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

/** What all our objects of a cluster have. The kind keeps the Secrets of users out. */
export function ownLabels(cluster: string): Labels {
  return { [label.cluster]: cluster, [label.kind]: 'Kafka', [label.managed]: 'true' }
}

export function isOwn(cluster: string, { metadata }: KubeObject): boolean {
  return Object.entries(ownLabels(cluster)).every(
    ([key, value]) => metadata.labels?.[key] === value,
  )
}

/** All that we have made for a cluster in its namespace. */
export async function listOwn(api: KubeApi, cluster: ClusterName): Promise<Desired[]> {
  const scope = { namespace: cluster.namespace, labels: selectorOf(ownLabels(cluster.name)) }
  const lists = listedKinds.map(async (kind) => {
    const { items } = await api.list(kind, scope)
    return items.map((object) => ({ kind, object }))
  })
  return (await allEnded(lists)).flat()
}

/** The empty name stands for the pools that name no cluster. */
export async function listPools(
  api: KubeApi,
  { name, namespace }: ClusterName,
): Promise<readonly KafkaNodePool[]> {
  const labels = name === '' ? `!${label.cluster}` : selectorOf({ [label.cluster]: name })
  return (await api.list(nodePoolKind, { namespace, labels })).items
}
