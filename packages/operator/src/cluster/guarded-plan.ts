/** The plan, without the changes that would take replicas away with a broker or a volume. */
import { failure } from '@samsa/base'
import { operatorTlsOf } from '../certificates/operator-tls.ts'
import { certificatesOf, identityOf } from '../certificates/pem.ts'
import { claimKind, podKind, secretKind } from '../kube/kinds.ts'
import { isPodReady } from '../kube/objects.ts'
import { secretText } from '../kube/secret-data.ts'
import { keptClusterId, recordIn } from '../model/claim-record.ts'
import { componentSecretName, trustBundleName } from '../model/names.ts'
import { planCluster } from '../model/plan-cluster.ts'
import type { ClusterInput, ClusterPlan } from '../model/plan.ts'
import { nodeIdOf, rememberedPools } from '../model/remembered-pools.ts'
import { podSetKind } from '../resources/kinds.ts'
import { annotation, label } from '../resources/labels.ts'
import { type Ask, askerOf, type Broker } from './ask-cluster.ts'
import { knownClusterId } from './cluster-id.ts'
import type { ClusterPass } from './cluster-pass.ts'
import { askHealth } from './health.ts'
import { volumeObstacleOf } from './leaving-volumes.ts'
import { isAnnotated } from './rolling/roll-nodes.ts'

export async function guardedPlanOf(pass: ClusterPass): Promise<ClusterPlan> {
  const { kafka, inventory, findings } = pass
  const input = inputOf(pass)
  const wanted = planCluster(input)
  if (isAnnotated(kafka.metadata, annotation.skipScaleDownCheck)) return wanted
  const ask = storedAskerOf(pass, wanted)
  const brokers = inventory
    .observed(podKind)
    .filter((pod) => isPodReady(pod) && pod.metadata.labels?.[label.brokerRole] === 'true')
    .map((pod) => ({ id: nodeIdOf(pod), podName: pod.metadata.name }))
  const { occupiedBrokers, doubt } = await occupancyOf(wanted, ask, brokers)
  const remembered = rememberedPools(wanted.name, input.podSets, input.records)
  const occupiedStorage = new Map<string, string>()
  for (const pool of wanted.pools) {
    const obstacle = await volumeObstacleOf(pass, pool, remembered.get(pool.name), ask, brokers)
    if (obstacle !== undefined) occupiedStorage.set(pool.name, obstacle)
  }
  if (occupiedBrokers.size + occupiedStorage.size === 0) return wanted
  findings.isHeldBack = true
  return planCluster({ ...input, occupiedBrokers, occupancyDoubt: doubt, occupiedStorage })
}

function inputOf(pass: ClusterPass): ClusterInput {
  const {
    kafka,
    pools,
    inventory,
    options: { settings },
  } = pass
  const podSets = inventory.observed(podSetKind)
  const input = { kafka, pools, podSets, occupiedBrokers: new Set<number>(), settings }
  const claims = inventory.observed(claimKind)
  const id = knownClusterId(pass) ?? keptClusterId(planCluster(input), claims)
  const records = claims.flatMap((claim) => recordIn(claim) ?? [])
  return { ...input, records: records.filter(({ clusterId }) => clusterId === id) }
}

async function occupancyOf(
  { leavingBrokers }: ClusterPlan,
  ask: Ask,
  brokers: readonly Broker[],
): Promise<{ occupiedBrokers: ReadonlySet<number>; doubt?: string }> {
  if (leavingBrokers.length === 0) return { occupiedBrokers: new Set() }
  const health = await askHealth(ask, brokers)
  if (!health.ok) return { occupiedBrokers: new Set(leavingBrokers), doubt: health.failure.message }
  const holders = new Set(health.value.partitions.flatMap(({ replicas }) => replicas))
  return { occupiedBrokers: new Set(leavingBrokers.filter((id) => holders.has(id))) }
}

/** With the certificate of the last pass: this one's depends on the plan. */
function storedAskerOf(pass: ClusterPass, plan: ClusterPlan): Ask {
  const file = (secret: string, name: string): string | undefined =>
    secretText(
      pass.inventory.observed(secretKind).find(({ metadata }) => metadata.name === secret),
      name,
    )
  return async (brokers, question) => {
    const own = componentSecretName(plan.name, 'cluster-operator')
    const chain = certificatesOf(file(own, 'cluster-operator.crt'))
    const identity = identityOf(file(own, 'cluster-operator.key'), chain)
    if (identity === undefined) return failure({ message: 'The operator has no certificate yet.' })
    const trusted = certificatesOf(file(trustBundleName(plan.name), 'cluster-ca.crt')).map(String)
    return askerOf(pass, plan, operatorTlsOf(identity, trusted))(brokers, question)
  }
}
