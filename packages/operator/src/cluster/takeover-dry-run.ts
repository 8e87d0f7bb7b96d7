import { Inventory } from '../component/inventory.ts'
import { dryRunComponent } from '../component/strimzi-objects.ts'
import { podKind } from '../kube/kinds.ts'
import type { DesiredObject } from '../model/plan.ts'
import { podOf } from '../pod-sets/reconcile-pod-set.ts'
import { kafkaKind, nodePoolKind, podSetKind } from '../resources/kinds.ts'
import { createDryRunContext } from '../runtime/dry-run.ts'
import { InvalidResourceError } from '../runtime/invalid-resource-error.ts'
import type { ClusterPass } from './cluster-pass.ts'
import { clusterOwner } from './observe.ts'
import { removeUnwanted } from './remove-unwanted.ts'
import { applyNodeObjects, prepareComponents } from './steps.ts'
import { listStrimziObjectsOf } from './strimzi-components.ts'

/**
 * Dry-runs the writes that follow the adoption of a Strimzi cluster, with the code that later makes them. `adopted`
 * has the cluster's objects as the adoption would leave them. Rejects with `KubeError` or `InvalidResourceError`.
 */
export async function dryRunReconciliation(
  real: ClusterPass,
  adopted: readonly DesiredObject[],
): Promise<void> {
  const context = createDryRunContext(real.context)
  const { api } = context
  const { kafka, pools } = real
  const { name, namespace = '' } = kafka.metadata
  const observed = adopted.filter(({ object }) => object.metadata.namespace === namespace)
  const inventory = new Inventory(api, clusterOwner({ name, namespace }), observed, adopted)
  const pass = { ...real, context, inventory, findings: { ...real.findings, warnings: [] } }

  await api.setStatus(kafkaKind, kafka, kafka.status ?? {})
  for (const pool of pools) await api.setStatus(nodePoolKind, pool, pool.status ?? {})
  for (const set of inventory.observed(podSetKind))
    await api.setStatus(podSetKind, set, set.status ?? {})

  const applied = await applyNodeObjects(pass)
  if ('message' in applied)
    throw new InvalidResourceError(`${applied.message} Let Strimzi reconcile the cluster first.`)
  const {
    plans: { plan },
    facts,
    sets,
  } = applied
  for (const pod of inventory.observed(podKind)) await api.delete(podKind, pod.metadata)
  for (const set of sets)
    for (const listed of set.spec.pods) await api.create(podKind, podOf(set, listed))
  for (const component of await prepareComponents(pass, plan, facts)) {
    const theirs = await listStrimziObjectsOf(pass, plan, component)
    await dryRunComponent(context, inventory, plan, component, theirs)
  }
  await removeUnwanted(pass, plan)
}
