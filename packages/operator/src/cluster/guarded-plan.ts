/** The plan, without the changes that would take replicas away with a broker or a volume. */
import { failure, partitionName, type TlsSettings } from '@samsa/base'
import { valueOf } from '@samsa/client'
import { certificatesOf, identityOf } from '../certificates/pem.ts'
import { podKind, secretKind } from '../kube/kinds.ts'
import { isPodReady } from '../kube/objects.ts'
import { secretText } from '../kube/secret-data.ts'
import { componentSecretName, trustBundleName } from '../model/names.ts'
import { planCluster } from '../model/plan-cluster.ts'
import type { ClusterPlan, PoolPlan } from '../model/plan.ts'
import { nodeIdOf, type RememberedPool, rememberedPools } from '../model/remembered-pools.ts'
import { dataVolumesOf, logDirectory } from '../model/volumes.ts'
import { podSetKind } from '../resources/kinds.ts'
import { annotation, label } from '../resources/labels.ts'
import { type Ask, askerOf, type Broker } from './ask-cluster.ts'
import type { ClusterPass } from './cluster-pass.ts'
import { askHealth } from './health.ts'
import { isAnnotated } from './rolling/roll-nodes.ts'

const GIVE_UP = `give them up with the annotation ${annotation.skipScaleDownCheck}=true on the Kafka`

export async function guardedPlanOf(pass: ClusterPass): Promise<ClusterPlan> {
  const { kafka, pools, inventory, options, findings } = pass
  const podSets = inventory.observed(podSetKind)
  const input = {
    kafka,
    pools,
    podSets,
    occupiedBrokers: new Set<number>(),
    settings: options.settings,
  }
  const wanted = planCluster(input)
  if (isAnnotated(kafka.metadata, annotation.skipScaleDownCheck)) return wanted
  const ask = storedAskerOf(pass, wanted)
  const brokers = inventory
    .observed(podKind)
    .filter((pod) => isPodReady(pod) && pod.metadata.labels?.[label.brokerRole] === 'true')
    .map((pod) => ({ id: nodeIdOf(pod), podName: pod.metadata.name }))
  const { occupiedBrokers, doubt } = await occupancyOf(wanted, ask, brokers)
  const remembered = rememberedPools(wanted.name, podSets)
  const occupiedStorage = new Map<string, string>()
  for (const pool of wanted.pools) {
    const obstacle = await volumeObstacleOf(pool, remembered.get(pool.name), ask, brokers)
    if (obstacle !== undefined) occupiedStorage.set(pool.name, obstacle)
  }
  if (occupiedBrokers.size + occupiedStorage.size === 0) return wanted
  findings.isHeldBack = true
  return planCluster({ ...input, occupiedBrokers, occupancyDoubt: doubt, occupiedStorage })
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

/** Why the volumes that `pool` no longer names have to stay. */
async function volumeObstacleOf(
  pool: PoolPlan,
  before: RememberedPool | undefined,
  ask: Ask,
  brokers: readonly Broker[],
): Promise<string | undefined> {
  if (before?.storage === undefined) return undefined
  const kept = new Set(dataVolumesOf(pool.spec.storage).map(({ name }) => name))
  const leaving = dataVolumesOf(before.storage).filter(({ name }) => !kept.has(name))
  const brokerIds = before.brokerIds.filter((id) => pool.nodeIds.includes(id))
  if (leaving.length === 0 || brokerIds.length === 0) return undefined
  const answer = await ask(brokers, async (admin) =>
    [...(await admin.describeLogDirs({ brokerIds }))].flatMap(([id, directories]) =>
      leaving.flatMap((volume) => {
        const directory = valueOf(directories).find(({ path }) => path === logDirectory(volume, id))
        const [replica] = directory?.replicas ?? []
        if (replica === undefined) return []
        const name = partitionName(replica.topic, replica.partition)
        return `the volume ${volume.name} of broker ${id} still holds replicas, such as ${name}`
      }),
    ),
  )
  const [obstacle] = answer.ok
    ? answer.value
    : ['not all brokers say whether the volumes that go hold replicas']
  return obstacle && `${obstacle} (move them, or ${GIVE_UP})`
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
    const tls: TlsSettings = {
      identity,
      trusted: certificatesOf(file(trustBundleName(plan.name), 'cluster-ca.crt')).map(String),
      versions: ['TLSv1.2', 'TLSv1.3'],
      cipherSuites: [],
      clientAuth: 'none',
      checksHostName: true,
    }
    return askerOf(pass, plan, tls)(brokers, question)
  }
}
