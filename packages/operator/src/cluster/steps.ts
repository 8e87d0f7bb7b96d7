import type { CertificatePlan } from '../certificates/certificate-plan.ts'
import { claimKind, configMapKind, deploymentKind, podKind, serviceKind } from '../kube/kinds.ts'
import { accessOf } from '../model/access.ts'
import { addressesOf } from '../model/addresses.ts'
import { claimsOf } from '../model/claims.ts'
import { entityOperatorOf } from '../model/entity-operator.ts'
import { nodeConfigMapsOf } from '../model/node-config.ts'
import { planCluster } from '../model/plan-cluster.ts'
import type { ClusterPlan, Desired } from '../model/plan.ts'
import { podSetsOf } from '../model/pod-sets.ts'
import { servicesOf } from '../model/services.ts'
import { podSetKind } from '../resources/kinds.ts'
import { annotation } from '../resources/labels.ts'
import { applyCertificates } from './apply-certificates.ts'
import { awaitBrokers } from './await-brokers.ts'
import { awaitEntityOperator, awaitNodes } from './await-pods.ts'
import { settleClusterId } from './cluster-id.ts'
import type { ClusterPass, Wait } from './cluster-pass.ts'
import { ofKind, placeOf } from './inventory.ts'
import { listenerStatusOf } from './listener-status.ts'
import { laterPlacesOf } from './needed-names.ts'
import { removeUnwanted } from './remove-unwanted.ts'

/** The steps of a pass, in their order. Resolves to what the cluster waits for, or to undefined where it is ready. */
export async function takeSteps(pass: ClusterPass): Promise<Wait | undefined> {
  const { inventory, findings } = pass
  const step = <Value>(name: string, take: () => Value): Value => {
    findings.step = name
    return take()
  }

  const plan = step('plan', () => planOf(pass))
  const groundwork = step('plan', () => groundworkOf(plan))
  const places = [...laterPlacesOf(plan), ...groundwork.map(placeOf)]
  await step('names', () => inventory.refuseForeign(places))
  const clusterId = await step('cluster id', () => settleClusterId(pass))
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

  const facts = { clusterId, addresses, certificateAnnotations: certificates.annotations }
  await step('config maps', () => inventory.apply(configMapKind, nodeConfigMapsOf(plan, facts)))
  const sets = await step('pod sets', () => inventory.apply(podSetKind, podSetsOf(plan, facts)))
  findings.kafkaVersion = sets[0]?.metadata.annotations?.[annotation.kafkaVersion]

  // Steps that disturb nodes belong here: all that a pod needs is written, and nothing is removed yet.
  const pods = inventory.observed(podKind)
  const nodesWait =
    step('pods', () => awaitNodes(sets, pods)) ??
    (await step('brokers', () => awaitBrokers(pass, plan, certificates.operatorTls)))
  if (nodesWait !== undefined) return nodesWait

  // Steps that change the running cluster belong here: all its nodes are current, and answer.
  const made = await step('Entity Operator', () =>
    inventory.applyAll(entityOperatorOf(plan, facts)),
  )
  const [deployment] = ofKind(deploymentKind, made)
  const removalWait = await step('removal', () => removeUnwanted(pass, plan))
  return removalWait ?? awaitEntityOperator(plan.name, deployment, pods) ?? awaitKey(certificates)
}

function planOf({ kafka, pools, inventory, options, findings }: ClusterPass): ClusterPlan {
  const plan = planCluster({
    kafka,
    pools,
    podSets: inventory.observed(podSetKind),
    occupiedBrokers: new Set(),
    settings: options.settings,
  })
  findings.warnings.push(...plan.warnings)
  return plan
}

/** The objects that need nothing but the plan. */
function groundworkOf(plan: ClusterPlan): Desired[] {
  return [
    ...accessOf(plan),
    ...claimsOf(plan).map((object) => ({ kind: claimKind, object })),
    ...servicesOf(plan).map((object) => ({ kind: serviceKind, object })),
  ]
}

function awaitKey({ isReplacing }: CertificatePlan): Wait | undefined {
  if (!isReplacing) return undefined
  return { message: 'The new key of an authority has not reached all pods yet.' }
}
