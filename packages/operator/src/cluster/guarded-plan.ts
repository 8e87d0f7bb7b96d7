/**
 * Plans the cluster, postponing changes that would remove a broker or volume with replicas, or a controller that is
 * still a KRaft voter.
 */
import { failure } from '@samsa/base'
import { operatorTlsOf } from '../certificates/operator-tls.ts'
import { parseCertificates, identityOf } from '../certificates/pem.ts'
import { fetchLogging } from '../component/fetch-logging.ts'
import { claimKind, deploymentKind, podKind, secretKind } from '../kube/kinds.ts'
import type { KubeObject } from '../kube/objects.ts'
import { secretText } from '../kube/secret-data.ts'
import { keptClusterId, recordIn } from '../model/claim-record.ts'
import { componentSecretName, trustBundleName } from '../model/names.ts'
import { planCluster } from '../model/plan-cluster.ts'
import type { ClusterInput, ClusterPlan } from '../model/plan.ts'
import { rememberedPools } from '../model/remembered-pools.ts'
import { podSetKind } from '../resources/kinds.ts'
import { annotation } from '../resources/labels.ts'
import {
  type QueryCluster,
  createClusterQuery,
  type BrokerPod,
  readyNodesOf,
} from './query-cluster.ts'
import { knownClusterId } from './cluster-id.ts'
import type { ClusterPass, Plans } from './cluster-pass.ts'
import { fetchHealth, brokersWithReplicas } from './health.ts'
import { volumeObstacleOf } from './leaving-volumes.ts'
import { metadataObstaclesOf, quorumHoldOf } from './quorum/quorum-hold.ts'
import { isAnnotated } from './rolling/roll-nodes.ts'
import { isCopy } from '../runtime/ownership.ts'
import { confirmCordons } from './draining/cordons.ts'

/** The brokers that were removed from the spec, but must stay. */
interface Occupancy {
  readonly occupied: readonly number[]
  /** Empty brokers that a new topic could still get a partition on. */
  readonly uncordoned: readonly number[]
  readonly doubt?: string
}

export async function buildGuardedPlan(pass: ClusterPass): Promise<Plans> {
  const { context, inventory, findings } = pass
  const workloads = [podSetKind, deploymentKind, podKind].flatMap((kind) =>
    inventory.observed<KubeObject>(kind),
  )
  const logging = await fetchLogging(context.api, pass.kafka, workloads)
  findings.warnings.push(...logging.warnings)
  const input = { ...inputOf(pass), kafka: logging.resource }
  const wanted = planCluster(input)
  const queryCluster = createQueryWithStoredCertificate(pass, wanted)
  const skipsScaleDownCheck = isAnnotated(pass.kafka.metadata, annotation.skipScaleDownCheck)
  const checked = skipsScaleDownCheck ? [] : wanted.leavingBrokers
  const occupancy = await fetchOccupancy(checked, queryCluster, readyNodesOf(pass, 'brokerRole'))
  const replicaHold = skipsScaleDownCheck
    ? {}
    : await replicaHoldOf(pass, input, wanted, occupancy, queryCluster)
  const occupiedStorage = new Map([
    ...(replicaHold.occupiedStorage ?? []),
    ...(await metadataObstaclesOf(pass, input, wanted, queryCluster)),
  ])
  const holds = {
    ...(await quorumHoldOf(pass, input, wanted, queryCluster)),
    ...replicaHold,
    ...(occupiedStorage.size > 0 && { occupiedStorage }),
  }
  const held = { ...input, ...holds }
  const isHeldBack = Object.keys(holds).length > 0
  if (isHeldBack) findings.isHeldBack = true
  const plan = isHeldBack ? planCluster(held) : wanted
  return {
    plan,
    wanted,
    occupiedBrokers: new Set(occupancy.occupied),
    uncordonedBrokers: occupancy.uncordoned,
    skipsScaleDownCheck,
  }
}

/**
 * Finds the brokers and volumes that the operator must not remove because they hold replicas. Returns an empty
 * object if there are none.
 */
async function replicaHoldOf(
  pass: ClusterPass,
  input: ClusterInput,
  wanted: ClusterPlan,
  { occupied, uncordoned, doubt }: Occupancy,
  queryCluster: QueryCluster,
): Promise<Partial<ClusterInput>> {
  const occupiedBrokers = new Set([...occupied, ...uncordoned])
  const remembered = rememberedPools(wanted.name, input.podSets, input.records)
  const occupiedStorage = new Map<string, string>()
  for (const pool of wanted.pools) {
    const before = remembered.get(pool.name)
    // Also check brokers that were scaled down but are kept because they still host replicas. They too would be
    // restarted with the node pool's new volumes.
    const keptIds = new Set([...pool.nodeIds, ...occupiedBrokers])
    const obstacle = await volumeObstacleOf(pass, pool, before, keptIds, queryCluster)
    if (obstacle !== undefined) occupiedStorage.set(pool.name, obstacle)
  }
  if (occupiedBrokers.size + occupiedStorage.size === 0) return {}
  return { occupiedBrokers, occupancyDoubt: doubt, occupiedStorage }
}

function inputOf(pass: ClusterPass): ClusterInput {
  const {
    kafka,
    pools,
    inventory,
    options: { settings },
    unavailableTypes,
  } = pass
  const podSets = inventory.observed(podSetKind)
  const input = {
    kafka,
    pools,
    podSets,
    occupiedBrokers: new Set<number>(),
    settings,
    unavailableTypes,
  }
  const claims = inventory.observed(claimKind).filter((claim) => !isCopy(claim))
  const id = knownClusterId(pass) ?? keptClusterId(planCluster(input), claims)
  const records = claims.flatMap((claim) => recordIn(claim) ?? [])
  return { ...input, records: records.filter(({ clusterId }) => clusterId === id) }
}

async function fetchOccupancy(
  leaving: readonly number[],
  queryCluster: QueryCluster,
  brokers: readonly BrokerPod[],
): Promise<Occupancy> {
  if (leaving.length === 0) return { occupied: [], uncordoned: [] }
  // Read the cordons before the partitions, so that no partition can be placed between the check and the removal.
  const cordoned = await queryCluster(brokers, (admin) => confirmCordons(admin, leaving))
  const health = await fetchHealth(queryCluster, brokers)
  if (!health.ok) return { occupied: leaving, uncordoned: [], doubt: health.failure.message }
  const holders = brokersWithReplicas(health.value)
  const occupied = leaving.filter((id) => holders.has(id))
  // Only a running broker can be cordoned.
  const uncordoned = leaving
    .filter((id) => !holders.has(id) && health.value.unfenced.has(id))
    .filter((id) => !(cordoned.ok && cordoned.value.includes(id)))
  const doubt = 'They are being cordoned, and are then checked again.'
  return { occupied, uncordoned, ...(occupied.length === 0 && { doubt }) }
}

/**
 * Returns a function that queries the Kafka cluster with the operator's certificate from the previous
 * reconciliation. This reconciliation issues its certificate only after planning, which needs these queries.
 */
function createQueryWithStoredCertificate(pass: ClusterPass, plan: ClusterPlan): QueryCluster {
  const file = (secret: string, name: string): string | undefined =>
    secretText(
      pass.inventory.observed(secretKind).find(({ metadata }) => metadata.name === secret),
      name,
    )
  return async (brokers, question) => {
    const own = componentSecretName(plan.name, 'cluster-operator')
    const chain = parseCertificates(file(own, 'cluster-operator.crt'))
    const identity = identityOf(file(own, 'cluster-operator.key'), chain)
    if (identity === undefined) return failure({ message: 'The operator has no certificate yet.' })
    const trusted = parseCertificates(file(trustBundleName(plan.name), 'cluster-ca.crt')).map(
      String,
    )
    return createClusterQuery(pass, plan, operatorTlsOf(identity, trusted))(brokers, question)
  }
}
