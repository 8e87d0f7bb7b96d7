/**
 * Takes over a cluster that Strimzi created. Its objects already have the right names, so labeling them as this
 * operator's is enough: the next reconciliations update them and replace the pods in a rolling restart.
 */
import { listObjects, ofKind } from '../component/inventory.ts'
import { isOwn, type OwnerName } from '../component/owner.ts'
import { removeStrimziObjects } from '../component/strimzi-objects.ts'
import type { KubeApi } from '../kube/api.ts'
import {
  claimKind,
  clusterRoleBindingKind,
  deploymentKind,
  type Kind,
  podKind,
  roleBindingKind,
  secretKind,
} from '../kube/kinds.ts'
import type { KubeObject } from '../kube/objects.ts'
import { initBindingName, needsInitBinding } from '../model/init-container.ts'
import { selectorLabels } from '../model/metadata.ts'
import { componentSecretName } from '../model/names.ts'
import { planCluster } from '../model/plan-cluster.ts'
import type { ClusterPlan, DesiredObject } from '../model/plan.ts'
import { kafkaKind, nodePoolKind, podSetKind } from '../resources/kinds.ts'
import { label } from '../resources/labels.ts'
import { awaitAll } from '../runtime/await-all.ts'
import type { ClusterPass } from './cluster-pass.ts'
import { generatedCaSecretNames } from './needed-names.ts'
import { clusterKinds, clusterOwner } from './observe.ts'
import { listRoutes } from './routes.ts'
import { checkTakeover } from './takeover-checks.ts'
import { deleteObject, nameMarkOf } from '../runtime/ownership.ts'

/** Matches the Kubernetes field manager names that Strimzi's operator uses. */
const STRIMZI_MANAGER = /^(strimzi|fabric8)/

/**
 * Adopts the objects of a Strimzi cluster. Rejects with `InvalidResourceError`, before any write, if Samsa cannot run
 * the cluster. The StrimziPodSets are adopted last, so an interrupted takeover is detected and resumed.
 */
export async function takeOver(pass: ClusterPass): Promise<void> {
  const { context, kafka, options, pools } = pass
  const { api } = context
  const { name, namespace = '' } = kafka.metadata
  const owner = clusterOwner({ name, namespace })
  const labels = { [label.cluster]: name, [label.kind]: owner.kind }
  const listed = await listObjects(api, clusterKinds, namespace, labels)
  const { routes, unavailableTypes } = await listRoutes(api, kafka, labels, listed)
  const all = [...listed, ...routes]
  const podSets = ofKind(podSetKind, all).filter((set) => isPartOf(owner, 'kafka', set))
  const { settings } = options
  const plan = planCluster({
    kafka,
    pools,
    podSets,
    occupiedBrokers: new Set(),
    settings,
    unavailableTypes,
  })
  await checkTakeover(pass, plan, podSets)

  const binding = needsInitBinding(plan)
    ? await api.get(clusterRoleBindingKind, { name: initBindingName(plan, 'kafka') })
    : undefined
  if (binding?.metadata.labels?.[label.cluster] === name) {
    await adopt(api, clusterRoleBindingKind, binding)
  }
  const objects = all.filter((one) => isAdoptable(plan, one))
  for (const isPodSet of [false, true]) {
    const wave = objects.filter(({ kind }) => (kind === podSetKind) === isPodSet)
    await awaitAll(
      wave.map(({ kind, object }) =>
        mustBeRecreated(owner, kind, object)
          ? deleteObject(context, kind, object.metadata, 'takeover from Strimzi')
          : adopt(api, kind, object),
      ),
    )
  }
  context.logger.log('info', 'took over the cluster from Strimzi', {
    resource: `${namespace}/${name}`,
  })
}

/**
 * Deletes Strimzi's Kafka Exporter and Cruise Control before Samsa's are created. This is not part of `takeOver`,
 * because earlier versions of the operator took over clusters without deleting them.
 */
export async function removeStrimziComponents(
  { context, inventory }: ClusterPass,
  plan: ClusterPlan,
): Promise<void> {
  const { kafkaExporter, cruiseControl } = plan.spec
  const types = [
    kafkaExporter && ('kafka-exporter' as const),
    cruiseControl && ('cruise-control' as const),
  ]
  for (const type of types.filter((one) => one !== undefined)) {
    const name = componentSecretName(plan.name, type)
    if (inventory.observed(secretKind).some(({ metadata }) => metadata.name === name)) continue
    await removeStrimziObjects(context, plan, type)
  }
}

function isPartOf(
  cluster: OwnerName,
  component: 'kafka' | 'entity-operator',
  { metadata }: KubeObject,
): boolean {
  return metadata.labels?.[label.name] === selectorLabels(cluster, component)[label.name]
}

const isClusterResource = ({ kind }: { readonly kind: string }): boolean =>
  kind === kafkaKind.name || kind === nodePoolKind.name

/**
 * Whether Strimzi created the object for the Kafka nodes, the CAs or the Entity Operator. Labels are not enough to
 * decide, because users copy them to their own objects. A user's object adopted by mistake would be deleted as
 * unneeded.
 */
function isAdoptable(plan: ClusterPlan, { kind, object }: DesiredObject): boolean {
  const { labels = {}, name, ownerReferences = [] } = object.metadata
  if (kind === podKind || kind === claimKind) return isPartOf(plan, 'kafka', object)
  if (/-(cruise-control|kafka-exporter|zookeeper)$/.test(labels[label.name] ?? '')) return false
  return (
    isOwn(plan, object) ||
    ownerReferences.some(isClusterResource) ||
    generatedCaSecretNames(plan).includes(name)
  )
}

/**
 * Whether one of Strimzi's Entity Operator objects must be recreated instead of updated. An update would merge
 * Samsa's containers and volumes with Strimzi's in the Deployment, and cannot change the role of a RoleBinding.
 */
function mustBeRecreated(cluster: OwnerName, kind: Kind, object: KubeObject): boolean {
  const isMerged = kind === deploymentKind || kind === roleBindingKind
  return isMerged && isPartOf(cluster, 'entity-operator', object)
}

/**
 * Labels one of Strimzi's objects as this operator's, and removes Strimzi's owner references and field ownership.
 * Server-side apply could not remove those later. A leftover owner reference would, for example, delete a PVC with
 * its pool even after `deleteClaim` is turned off.
 */
async function adopt(api: KubeApi, kind: Kind, { metadata }: KubeObject): Promise<void> {
  const owners = metadata.ownerReferences?.filter((owner) => !isClusterResource(owner)) ?? []
  const labeled = await api.patch(kind, metadata, {
    metadata: {
      labels: { [label.managed]: 'true' },
      // A Secret may be a user's copy, so it counts as the operator's only once the operator has applied it.
      ...(kind !== secretKind && { annotations: nameMarkOf(metadata) }),
      ownerReferences: owners.length === 0 ? null : owners,
    },
  })
  // Remove Strimzi's `managedFields` entries in a second patch. The API server would ignore a patch that empties
  // the list, and the first patch added an entry for this operator that keeps it non-empty.
  const { managedFields = [], resourceVersion } = labeled.metadata
  const kept = managedFields.filter(({ manager = '' }) => !STRIMZI_MANAGER.test(manager))
  if (kept.length === managedFields.length) return
  await api.patch(kind, metadata, { metadata: { managedFields: kept, resourceVersion } })
}
