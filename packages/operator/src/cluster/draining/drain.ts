/**
 * Moves replicas off brokers and volumes that are being removed. `guarded-plan.ts` keeps those brokers and volumes
 * in the cluster until they are empty.
 */
import type { ClusterPlan } from '../../model/plan.ts'
import { logDirectoriesOf } from '../../model/volumes.ts'
import { annotation } from '../../resources/labels.ts'
import type { StrimziPodSet } from '../../resources/pod-set.ts'
import { type QueryCluster, type BrokerPod, brokersOf, readyNodesOf } from '../query-cluster.ts'
import { loadStoredState } from '../stored-state.ts'
import type { ClusterPass, Plans, PassWait } from '../cluster-pass.ts'
import { fetchHealth, brokersWithReplicas } from '../health.ts'
import { liftCordons, setCordons, WHOLE_BROKER } from './cordons.ts'
import { DrainRecord, noDrains } from './drain-record.ts'
import { type DrainContext, MOVING } from './draining.ts'
import { cancelReassignments, drainBrokers } from './drain-brokers.ts'
import { drainVolumes, type VolumeDrain, findVolumeDrains } from './drain-volumes.ts'

/**
 * Takes the next step in moving replicas off removed brokers and volumes. The cluster stays ready meanwhile.
 * Returns a reason to wait only if a restart would remove a volume or broker role that still holds replicas.
 */
export async function drain(
  pass: ClusterPass,
  { plan, wanted, occupiedBrokers, skipsScaleDownCheck }: Plans,
  sets: readonly StrimziPodSet[],
  queryCluster: QueryCluster,
): Promise<PassWait | undefined> {
  const { findings } = pass
  const record = new DrainRecord(
    await loadStoredState(pass, plan, sets, annotation.drains, noDrains),
  )
  const brokers = readyNodesOf(pass, 'brokerRole')
  const running = new Set(brokers.map(({ id }) => id))
  // Run each draining task as a separate admin query, so that one unresponsive broker does not block the other
  // tasks.
  const attempt = async <Value>(part: (draining: DrainContext) => Promise<Value>) => {
    const response = await queryCluster(brokers, (admin) =>
      part({ admin, record, findings, running }),
    )
    if (response.ok) return response.value
    findings.warnings.push({ reason: MOVING, message: response.failure.message })
    findings.isHeldBack = true
    return undefined
  }

  const staying = brokersOf(wanted).map(({ id }) => id)
  const volumeDrains = skipsScaleDownCheck ? [] : findVolumeDrains(pass, wanted)
  // Find the Kafka nodes that are losing the broker role. Their replicas have been moved away, but they still run
  // as brokers until the rolling restart reaches them.
  const retiring = plan.nodes.filter(({ id, isBroker }) => !isBroker && running.has(id))
  const present = [...brokersOf(plan), ...retiring].map(({ id }) => id)
  const gone = record.of('emptied').filter((id) => !present.includes(id))
  await record.remove('emptied', gone)
  const returned = record.of('emptied').filter((id) => staying.includes(id))
  if (returned.length > 0) await attempt((draining) => cancelReassignments(draining, returned))
  const freed = record
    .of('cordoned')
    .filter((id) => staying.includes(id) && running.has(id))
    .filter((id) => volumeDrains.every((volumeDrain) => volumeDrain.id !== id))
  if (freed.length > 0) await attempt(({ admin }) => liftCordons(admin, record, freed))

  if (retiring.length > 0) {
    const cordons = new Map(retiring.map(({ id }) => [id, WHOLE_BROKER]))
    await attempt(({ admin }) => setCordons(admin, record, cordons))
  }
  const refilled = skipsScaleDownCheck ? [] : await refilledOf(retiring, queryCluster, brokers)
  if (occupiedBrokers.size + refilled.length > 0) {
    const leaving = [...wanted.leavingBrokers, ...refilled.map(({ id }) => id)]
    await attempt((draining) => drainBrokers(draining, staying, leaving))
  }
  if (refilled.length > 0)
    return waitOf(refilled[0]!, 'it is losing the broker role, and has received replicas')
  if (volumeDrains.length === 0) return undefined
  const busy = await attempt((draining) => drainVolumes(draining, volumeDrains))
  const doubtful = busy ?? volumeDrains.filter(({ id }) => running.has(id))
  const late = doubtful.find((volumeDrain) => !isKept(volumeDrain, plan))
  return late && waitOf(late, 'a volume that is being removed may have received replicas')
}

/**
 * Finds nodes that are losing the broker role but have received new replicas. Returns none if the cluster is
 * unreachable, which is safe because the operator then restarts no ready node.
 */
async function refilledOf(
  retiring: readonly BrokerPod[],
  queryCluster: QueryCluster,
  brokers: readonly BrokerPod[],
): Promise<readonly BrokerPod[]> {
  if (retiring.length === 0) return []
  const health = await fetchHealth(queryCluster, brokers)
  const holders = health.ok ? brokersWithReplicas(health.value) : new Set()
  return retiring.filter(({ id }) => holders.has(id))
}

function waitOf({ podName }: BrokerPod, reason: string): PassWait {
  const message = `Pod ${podName} cannot be restarted yet: ${reason} since it was drained.`
  return { message, isPolled: true }
}

function isKept({ id, paths }: VolumeDrain, { nodes }: ClusterPlan): boolean {
  const { storage } = nodes.find((node) => node.id === id)!.pool.spec
  const kept = logDirectoriesOf(storage, id)
  return paths.every((path) => kept.includes(path))
}
