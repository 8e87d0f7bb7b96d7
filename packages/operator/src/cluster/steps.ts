import type { CertificatePlan } from '../certificates/certificate-plan.ts'
import { claimKind, configMapKind, deploymentKind, podKind, serviceKind } from '../kube/kinds.ts'
import type { PersistentVolumeClaim } from '../kube/objects.ts'
import { accessOf } from '../model/access.ts'
import { addressesOf } from '../model/addresses.ts'
import { claimsOf } from '../model/claims.ts'
import { entityOperatorOf } from '../model/entity-operator.ts'
import { nodeConfigMapsOf } from '../model/node-config.ts'
import type { ClusterPlan, Desired } from '../model/plan.ts'
import { podSetsOf } from '../model/pod-sets.ts'
import { servicesOf } from '../model/services.ts'
import { podSetKind } from '../resources/kinds.ts'
import { annotation } from '../resources/labels.ts'
import { applyCertificates } from './apply-certificates.ts'
import { askerOf } from './ask-cluster.ts'
import { awaitEntityOperator } from './await-pods.ts'
import { settleClusterId } from './cluster-id.ts'
import { type ClusterPass, stepperOf, type Wait } from './cluster-pass.ts'
import { guardedPlanOf } from './guarded-plan.ts'
import { ofKind, placeOf } from './inventory.ts'
import { awaitLatePools } from './late-pools.ts'
import { listenerStatusOf } from './listener-status.ts'
import { laterPlacesOf } from './needed-names.ts'
import { warnOfOfflinePartitions } from './offline-partitions.ts'
import { recordClaims } from './record-claims.ts'
import { removeUnwanted } from './remove-unwanted.ts'
import { resizeClaims } from './resize-claims.ts'
import { removeRightsElsewhere } from './rights-elsewhere.ts'
import { warnOfDeletedClaims } from './rolling/claim-loss.ts'
import { brokersGivingUp } from './rolling/lost-volumes.ts'
import { settleNodes } from './settle-nodes.ts'
import { unregisterBrokers } from './unregister-brokers.ts'

/** Runs the steps of a pass in order. Returns what the cluster is waiting for, or undefined if it is ready. */
export async function takeSteps(pass: ClusterPass): Promise<Wait | undefined> {
  const { inventory, findings } = pass
  const step = stepperOf(pass)

  await step('claims', () => warnOfDeletedClaims(pass))
  const plans = await step('plan', () => guardedPlanOf(pass))
  const { plan } = plans
  findings.warnings.push(...plan.warnings)
  const claims = await step('claim sizes', () => resizeClaims(pass, claimsOf(plan)))
  const groundwork = step('plan', () => groundworkOf(plan, claims))
  const places = [...laterPlacesOf(plan), ...groundwork.map(placeOf)]
  await step('names', () => inventory.refuseForeign(places))
  const clusterId = await step('cluster id', () => settleClusterId(pass, plan))
  findings.plan = plan

  const laid = await step('access, claims, services', () => inventory.applyAll(groundwork))
  const found = step('addresses', () => addressesOf(plan, ofKind(serviceKind, laid)))
  if (!found.ok) return { message: found.failure }
  const addresses = found.value
  const certificates = await step('certificates', () => applyCertificates(pass, plan, addresses))
  findings.warnings.push(...certificates.warnings)
  findings.listeners = await step('listeners', () =>
    listenerStatusOf(pass, plan, addresses, certificates.listenerCertificates),
  )

  const poolsWait = await step('pools', () => awaitLatePools(pass, plan))
  if (poolsWait !== undefined) return poolsWait
  const facts = { clusterId, addresses, certificateAnnotations: certificates.annotations }
  const wantedSets = step('pod sets', () => podSetsOf(plan, facts))
  const givingUp = brokersGivingUp(pass, plan, wantedSets)
  await step('config maps', () =>
    inventory.apply(configMapKind, nodeConfigMapsOf(plan, facts, givingUp)),
  )
  const sets = await step('pod sets', () => inventory.apply(podSetKind, wantedSets))
  findings.kafkaVersion = sets[0]?.metadata.annotations?.[annotation.kafkaVersion]
  await step('claim records', () => recordClaims(pass, plan, clusterId))

  // At this point everything that the pods need has been applied, and nothing has been removed.
  const ask = askerOf(pass, plan, certificates.operatorTls)
  const nodesWait = await settleNodes(pass, plans, sets, ask)
  await step('partitions', () => warnOfOfflinePartitions(pass, plan, ask))
  if (nodesWait !== undefined) return nodesWait

  // Update the Entity Operator after the nodes, also in each phase of a CA key replacement, so that both always
  // trust each other's certificates.
  const made = await step('Entity Operator', () =>
    inventory.applyAll(entityOperatorOf(plan, facts)),
  )
  await step('removal', () => removeRightsElsewhere(pass.context, pass.options, plan, made))
  const [deployment] = ofKind(deploymentKind, made)
  const removalWait =
    (await step('removal', () => removeUnwanted(pass, plan))) ??
    (await step('unregistering', () => unregisterBrokers(pass, plan, ask)))
  const pods = inventory.observed(podKind)
  return removalWait ?? awaitEntityOperator(plan.name, deployment, pods) ?? awaitKey(certificates)
}

/** Builds the objects that depend only on the plan. */
function groundworkOf(plan: ClusterPlan, claims: readonly PersistentVolumeClaim[]): Desired[] {
  return [
    ...accessOf(plan),
    ...claims.map((object) => ({ kind: claimKind, object })),
    ...servicesOf(plan).map((object) => ({ kind: serviceKind, object })),
  ]
}

function awaitKey({ isReplacing }: CertificatePlan): Wait | undefined {
  if (!isReplacing) return undefined
  return { message: 'The new CA key has not been rolled out to all pods yet.' }
}
