/**
 * Moves replicas off brokers and volumes that are being removed. `guarded-plan.ts` keeps those brokers and volumes
 * in the cluster until they are empty.
 */
import type { ClusterPlan } from '../../model/plan.ts'
import { logDirectoriesOf } from '../../model/volumes.ts'
import { hasFinalizer } from '../../rebalances/rebalance-state.ts'
import type { StrimziPodSet } from '../../resources/pod-set.ts'
import { EXECUTION_FINALIZER } from '../../resources/rebalance.ts'
import { listRebalances, rebalanceOnScaleDown } from '../auto-rebalance.ts'
import { type QueryCluster, type BrokerPod, brokersOf, readyNodesOf } from '../query-cluster.ts'
import type { ClusterPass, Plans, PassWait } from '../cluster-pass.ts'
import { fetchHealth, brokersWithReplicas } from '../health.ts'
import { liftCordons } from './cordons.ts'
import { type DrainRecord, loadDrainRecord } from './drain-record.ts'
import { type DrainContext, MOVING } from './draining.ts'
import { cancelReassignments, cordonBrokers, drainBrokers } from './drain-brokers.ts'
import { drainVolumes, type VolumeDrain, findVolumeDrains } from './drain-volumes.ts'
import { checkRemovedBrokers } from './removed-brokers.ts'

/**
 * Takes the next step in moving replicas off removed brokers and volumes. The cluster stays ready meanwhile.
 * Returns a reason to wait only if a restart would remove a volume or broker role that still holds replicas.
 */
export async function drain(
  pass: ClusterPass,
  { plan, wanted, occupiedBrokers, uncordonedBrokers, skipsScaleDownCheck }: Plans,
  sets: readonly StrimziPodSet[],
  queryCluster: QueryCluster,
): Promise<PassWait | undefined> {
  const record = await loadDrainRecord(pass, plan, sets)
  const brokers = readyNodesOf(pass, 'brokerRole')
  const { context, finish } = openDrain(pass, record, brokers, queryCluster)
  const { attempt, running } = context
  const staying = brokersOf(wanted).map(({ id }) => id)
  const volumeDrains = skipsScaleDownCheck ? [] : findVolumeDrains(pass, wanted)
  // Find the Kafka nodes that are losing the broker role. Their replicas have been moved away, but they still run
  // as brokers until the rolling restart reaches them.
  const retiring = plan.nodes.filter(({ id, isBroker }) => !isBroker && running.has(id))
  const present = [...brokersOf(plan), ...retiring].map(({ id }) => id)
  await record.remove('leaving', staying)
  await record.add('leaving', wanted.leavingBrokers)
  const stranded = await checkRemovedBrokers(
    pass,
    record,
    { present, skipsScaleDownCheck },
    queryCluster,
  )
  const returned = record.of('emptied').filter((id) => staying.includes(id))
  if (returned.length > 0) await cancelReassignments(context, returned)
  const freed = record
    .of('cordoned')
    .filter((id) => staying.includes(id) && running.has(id))
    .filter((id) => volumeDrains.every((volumeDrain) => volumeDrain.id !== id))
  if (freed.length > 0) await attempt((admin) => liftCordons(admin, record, freed))

  await cordonBrokers(context, [...retiring.map(({ id }) => id), ...uncordonedBrokers])
  if (uncordonedBrokers.length > 0) pass.findings.isInProgress = true
  const refilled = skipsScaleDownCheck ? [] : await refilledOf(retiring, queryCluster, brokers)
  const overdue = [...refilled.map(({ id }) => id), ...stranded]
  const leaving =
    occupiedBrokers.size + overdue.length === 0
      ? []
      : [...new Set([...wanted.leavingBrokers, ...overdue])]
  // A KafkaRebalance waits for a ready cluster, which it is not until the refilled nodes are empty.
  const canDelegate = overdue.length === 0
  if ((await rebalanceOnScaleDown(pass, staying, canDelegate ? leaving : [])) && canDelegate) {
    await cordonBrokers(
      context,
      leaving.filter((id) => running.has(id)),
    )
  } else if (leaving.length > 0) await drainBrokers(context, staying, leaving)
  const busy = refilled.length > 0 ? [] : await drainVolumes(context, volumeDrains)
  await finish()
  if (refilled.length > 0)
    return waitOf(refilled[0]!, 'it is losing the broker role, and has received replicas')
  const doubtful = busy ?? volumeDrains.filter(({ id }) => running.has(id))
  const late = doubtful.find((volumeDrain) => !isKept(volumeDrain, plan))
  return late && waitOf(late, 'a volume that is being removed may have received replicas')
}

/** `finish` lets KafkaRebalances start again, unless this reconciliation has moved replicas or cannot tell. */
function openDrain(
  pass: ClusterPass,
  record: DrainRecord,
  brokers: readonly BrokerPod[],
  queryCluster: QueryCluster,
): { readonly context: DrainContext; readonly finish: () => Promise<void> } {
  const { findings } = pass
  let mayBeMoving = false
  const context: DrainContext = {
    clock: pass.context.clock,
    record,
    findings,
    running: new Set(brokers.map(({ id }) => id)),
    // Each draining task is a separate admin query, so that one unresponsive broker does not block the other tasks.
    async attempt(query) {
      const response = await queryCluster(brokers, query)
      if (response.ok) return response.value
      findings.warnings.push({ reason: MOVING, message: response.failure.message })
      findings.isHeldBack = true
      mayBeMoving = true
      return undefined
    },
    async claimMoves() {
      if (pass.kafka.spec?.cruiseControl === undefined) return true
      // A KafkaRebalance adds its finalizer before it checks this record, so the two never both proceed.
      mayBeMoving = true
      await record.setMoving(true)
      const other = (await listRebalances(pass))?.find((it) =>
        hasFinalizer(it, EXECUTION_FINALIZER),
      )
      if (other === undefined) return true
      const message = `Removed brokers and volumes are emptied when KafkaRebalance ${other.metadata.name} has ended.`
      findings.warnings.push({ reason: MOVING, message })
      return false
    },
  }
  return { context, finish: async () => (mayBeMoving ? undefined : record.setMoving(false)) }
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
