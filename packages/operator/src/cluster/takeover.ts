/**
 * Takes over a cluster that Strimzi created. Its objects already have the right names, so labeling them as this
 * operator's is enough: the next reconciliations update them and replace the pods in a rolling restart.
 */
import { listObjects, ofKind } from '../component/inventory.ts'
import { isOwn, type OwnerName } from '../component/owner.ts'
import { describeFailedDryRun } from '../component/strimzi-objects.ts'
import type { KubeApi } from '../kube/api.ts'
import {
  claimKind,
  clusterRoleBindingKind,
  deploymentKind,
  podKind,
  roleBindingKind,
  roleKind,
  secretKind,
} from '../kube/kinds.ts'
import { httpStatus, KubeError } from '../kube/kube-error.ts'
import { type Fields, keyOf, type KubeObject, type Labels } from '../kube/objects.ts'
import { initBindingName, needsInitBinding } from '../model/init-container.ts'
import { selectorLabels } from '../model/metadata.ts'
import { entityBindingName, entityOperatorName } from '../model/names.ts'
import { planCluster } from '../model/plan-cluster.ts'
import type { ClusterPlan, DesiredObject } from '../model/plan.ts'
import { kafkaKind, nodePoolKind, podSetKind } from '../resources/kinds.ts'
import { label } from '../resources/labels.ts'
import { awaitAll } from '../runtime/await-all.ts'
import { InvalidResourceError } from '../runtime/invalid-resource-error.ts'
import { nameMarkOf } from '../runtime/ownership.ts'
import { entitiesOf } from '../services/entity-containers.ts'
import type { ClusterPass } from './cluster-pass.ts'
import { generatedCaSecretNames } from './needed-names.ts'
import { clusterKinds, clusterOwner } from './observe.ts'
import { listRoutes } from './routes.ts'
import { listComponentSecrets } from './strimzi-components.ts'
import { asInterrupted, blocked, checkTakeover } from './takeover-checks.ts'
import { dryRunReconciliation } from './takeover-dry-run.ts'

/** The patch that adopts an object, and the object as it will be afterwards. */
interface Adoption extends DesiredObject {
  readonly patch: Fields
}

/** Matches the Kubernetes field manager names that Strimzi's operator uses. */
const STRIMZI_MANAGER = /^(strimzi|fabric8)/

/**
 * Adopts the objects of a Strimzi cluster, and deletes none. Rejects with `InvalidResourceError`, before any write, if
 * Samsa cannot run the cluster or the API server refuses a dry run of any write of the takeover. The StrimziPodSets
 * are adopted last, so an interrupted takeover is detected and resumed.
 */
export async function takeOver(pass: ClusterPass): Promise<void> {
  const { context, inventory, kafka } = pass
  const adoptions = await prepareTakeover(pass).catch((error: unknown) => {
    const hasBegun = clusterKinds.some((kind) => inventory.observed(kind).length > 0)
    throw hasBegun && error instanceof InvalidResourceError ? asInterrupted(error) : error
  })
  for (const isPodSet of [false, true]) {
    const wave = adoptions.filter(({ kind }) => (kind === podSetKind) === isPodSet)
    await awaitAll(
      wave.map(({ kind, object, patch }) => context.api.patch(kind, object.metadata, patch)),
    )
  }
  context.logger.log('info', 'took over the cluster from Strimzi', {
    resource: keyOf(kafka.metadata),
  })
}

async function prepareTakeover(pass: ClusterPass): Promise<Adoption[]> {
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
  await checkTakeover(pass, plan, podSets, ofKind(podKind, all))
  try {
    const objects = [
      ...all.filter((one) => isAdoptable(plan, one)),
      ...(await listOutsideObjects(api, plan, labels)),
    ]
    const adoptions = await awaitAll(objects.map((one) => dryRunAdoption(api, one)))
    await dryRunReconciliation({ ...pass, unavailableTypes }, adoptions)
    return adoptions
  } catch (error) {
    if (error instanceof InvalidResourceError) throw blocked(error.message)
    if (!(error instanceof KubeError) || error.status === httpStatus.conflict) throw error
    throw blocked(describeFailedDryRun(error))
  }
}

/** Lists Strimzi's RBAC objects for the cluster that are outside its namespace, and so have no owner reference. */
async function listOutsideObjects(
  api: KubeApi,
  plan: ClusterPlan,
  labels: Labels,
): Promise<DesiredObject[]> {
  const found: DesiredObject[] = []
  const binding = needsInitBinding(plan)
    ? await api.get(clusterRoleBindingKind, { name: initBindingName(plan, 'kafka') })
    : undefined
  if (binding?.metadata.labels?.[label.cluster] === plan.name)
    found.push({ kind: clusterRoleBindingKind, object: binding })
  for (const [namespace, entities] of Map.groupBy(entitiesOf(plan), (it) => it.namespace)) {
    if (namespace === plan.namespace) continue
    const names = [
      entityOperatorName(plan.name),
      ...entities.map(({ is }) => entityBindingName(plan.name, is)),
    ]
    const listed = await listObjects(api, [roleKind, roleBindingKind], namespace, labels)
    found.push(...listed.filter(({ object }) => names.includes(object.metadata.name)))
  }
  return found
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
  if (mustBeRecreated(plan, { kind, object })) return false
  const isNeeded = kind === secretKind && listComponentSecrets(plan).includes(name)
  if (!isNeeded && /-(cruise-control|kafka-exporter|zookeeper)$/.test(labels[label.name] ?? ''))
    return false
  return (
    isOwn(plan, object) ||
    ownerReferences.some(isClusterResource) ||
    generatedCaSecretNames(plan).includes(name)
  )
}

/**
 * Whether one of Strimzi's Entity Operator objects is left for `removeStrimziComponents`. An update would merge
 * Samsa's containers and volumes with Strimzi's in the Deployment, and cannot change the role of a RoleBinding.
 */
function mustBeRecreated(plan: ClusterPlan, { kind, object }: DesiredObject): boolean {
  if (entitiesOf(plan).length === 0 || !isPartOf(plan, 'entity-operator', object)) return false
  if (kind !== roleBindingKind) return kind === deploymentKind
  const role = object['roleRef'] as Fields | undefined
  return role?.['kind'] !== roleKind.name || role['name'] !== entityOperatorName(plan.name)
}

/**
 * Builds and dry-runs the patch that labels one of Strimzi's objects as this operator's, and removes Strimzi's owner
 * references and field ownership. Server-side apply could not remove those later. A leftover owner reference would,
 * for example, delete a PVC with its pool even after `deleteClaim` is turned off.
 */
async function dryRunAdoption(
  api: KubeApi,
  { kind, object: { metadata } }: DesiredObject,
): Promise<Adoption> {
  const owners = metadata.ownerReferences?.filter((owner) => !isClusterResource(owner)) ?? []
  const changes = {
    labels: { [label.managed]: 'true' },
    // A Secret may be a user's copy, so it counts as the operator's only once the operator has applied it.
    ...(kind !== secretKind && { annotations: nameMarkOf(metadata) }),
    ownerReferences: owners.length === 0 ? null : owners,
  }
  // The API server would ignore a patch that empties `managedFields`. The response has an entry for this operator,
  // which keeps the list non-empty.
  const { managedFields = [] } = (await api.dryRun.patch(kind, metadata, { metadata: changes }))
    .metadata
  const kept = managedFields.filter(({ manager = '' }) => !STRIMZI_MANAGER.test(manager))
  const patch = {
    metadata: { ...changes, ...(kept.length < managedFields.length && { managedFields: kept }) },
  }
  return { kind, object: await api.dryRun.patch(kind, metadata, patch), patch }
}
