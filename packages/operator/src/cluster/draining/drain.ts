/** Drains brokers and volumes that are being removed. The plan drops them once they are empty (`guarded-plan.ts`). */
import type { ClusterPlan } from '../../model/plan.ts'
import { logDirectoriesOf } from '../../model/volumes.ts'
import { annotation } from '../../resources/labels.ts'
import type { StrimziPodSet } from '../../resources/pod-set.ts'
import { type Ask, type Broker, brokersOf, readyNodesOf } from '../ask-cluster.ts'
import { openNote } from '../cluster-note.ts'
import type { ClusterPass, Plans, Wait } from '../cluster-pass.ts'
import { askHealth, holdersOf } from '../health.ts'
import { liftCordons, setCordons, WHOLE_BROKER } from './cordons.ts'
import { DrainRecord, noDrains } from './drain-record.ts'
import { type Draining, MOVING } from './draining.ts'
import { cancelMoves, emptyBrokers } from './empty-brokers.ts'
import { emptyVolumes, type Shedding, sheddingsOf } from './empty-volumes.ts'

/**
 * Advances draining by one step. The cluster stays ready meanwhile; this returns a wait only if a restart would
 * remove a volume or broker role that still holds replicas.
 */
export async function drain(
  pass: ClusterPass,
  { plan, wanted, occupiedBrokers, givesUp }: Plans,
  sets: readonly StrimziPodSet[],
  ask: Ask,
): Promise<Wait | undefined> {
  const { findings } = pass
  const record = new DrainRecord(await openNote(pass, plan, sets, annotation.drains, noDrains))
  const brokers = readyNodesOf(pass, 'brokerRole')
  const running = new Set(brokers.map(({ id }) => id))
  // Run each part as a separate query, so that one unresponsive broker does not block the other parts.
  const attempt = async <Value>(part: (draining: Draining) => Promise<Value>) => {
    const answer = await ask(brokers, (admin) => part({ admin, record, findings, running }))
    if (answer.ok) return answer.value
    findings.warnings.push({ reason: MOVING, message: answer.failure.message })
    findings.isHeldBack = true
    return undefined
  }

  const staying = brokersOf(wanted).map(({ id }) => id)
  const sheddings = givesUp ? [] : sheddingsOf(pass, wanted)
  // Drained nodes that still run as brokers until the rolling restart reaches them.
  const retiring = plan.nodes.filter(({ id, isBroker }) => !isBroker && running.has(id))
  const present = [...brokersOf(plan), ...retiring].map(({ id }) => id)
  const gone = record.of('emptied').filter((id) => !present.includes(id))
  await record.remove('emptied', gone)
  const returned = record.of('emptied').filter((id) => staying.includes(id))
  if (returned.length > 0) await attempt((draining) => cancelMoves(draining, returned))
  const freed = record
    .of('cordoned')
    .filter((id) => staying.includes(id) && running.has(id))
    .filter((id) => sheddings.every((shedding) => shedding.id !== id))
  if (freed.length > 0) await attempt(({ admin }) => liftCordons(admin, record, freed))

  if (retiring.length > 0) {
    const cordons = new Map(retiring.map(({ id }) => [id, WHOLE_BROKER]))
    await attempt(({ admin }) => setCordons(admin, record, cordons))
  }
  const refilled = givesUp ? [] : await refilledOf(retiring, ask, brokers)
  if (occupiedBrokers.size + refilled.length > 0) {
    const leaving = [...wanted.leavingBrokers, ...refilled.map(({ id }) => id)]
    await attempt((draining) => emptyBrokers(draining, staying, leaving))
  }
  if (refilled.length > 0)
    return waitOf(refilled[0]!, 'it is losing the broker role, and has received replicas')
  if (sheddings.length === 0) return undefined
  const busy = await attempt((draining) => emptyVolumes(draining, sheddings))
  const doubtful = busy ?? sheddings.filter(({ id }) => running.has(id))
  const late = doubtful.find((shedding) => !isKept(shedding, plan))
  return late && waitOf(late, 'a volume that is being removed may have received replicas')
}

/**
 * Finds retiring brokers that host replicas again. Returns none if the cluster is unreachable, since no ready node
 * is restarted then.
 */
async function refilledOf(
  retiring: readonly Broker[],
  ask: Ask,
  brokers: readonly Broker[],
): Promise<readonly Broker[]> {
  if (retiring.length === 0) return []
  const health = await askHealth(ask, brokers)
  const holders = health.ok ? holdersOf(health.value) : new Set()
  return retiring.filter(({ id }) => holders.has(id))
}

function waitOf({ podName }: Broker, reason: string): Wait {
  const message = `Pod ${podName} cannot be restarted yet: ${reason} since it was drained.`
  return { message, isPolled: true }
}

function isKept({ id, paths }: Shedding, { nodes }: ClusterPlan): boolean {
  const { storage } = nodes.find((node) => node.id === id)!.pool.spec
  const kept = logDirectoriesOf(storage, id)
  return paths.every((path) => kept.includes(path))
}
