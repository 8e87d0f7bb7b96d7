import { podKind } from '../../kube/kinds.ts'
import type { ClusterPlan } from '../../model/plan.ts'
import { logDirectoriesIn, logDirectoriesOf } from '../../model/volumes.ts'
import type { ClusterPass } from '../cluster-pass.ts'
import { setCordons } from './cordons.ts'
import { type DrainContext, REFUSED, reportProgress } from './draining.ts'
import { nextCopies } from './next-copies.ts'

/** A broker whose pod still has volumes that were removed from its KafkaNodePool. */
export interface VolumeDrain {
  readonly id: number
  readonly podName: string
  /** The log directories on the removed volumes. */
  readonly paths: readonly string[]
  /** Whether the pod already mounts all volumes that its KafkaNodePool specifies. */
  readonly hasTargets: boolean
}

/**
 * Finds brokers with volumes that are being removed. Checks pods, not StrimziPodSets: a volume can receive
 * partitions until its node restarts without it.
 */
export function findVolumeDrains({ inventory }: ClusterPass, wanted: ClusterPlan): VolumeDrain[] {
  const pods = new Map(inventory.observed(podKind).map((pod) => [pod.metadata.name, pod]))
  return wanted.nodes.flatMap(({ id, isBroker, podName, pool }) => {
    const pod = pods.get(podName)
    if (!isBroker || pod === undefined) return []
    const kept = logDirectoriesOf(pool.spec.storage, id)
    const mounted = logDirectoriesIn(pod, id)
    const paths = mounted.filter((path) => !kept.includes(path))
    const hasTargets = kept.every((path) => mounted.includes(path))
    return paths.length === 0 ? [] : { id, podName, paths, hasTargets }
  })
}

/**
 * Starts the next moves between log directories. Returns the brokers that still have replicas to move or did not
 * respond.
 */
export async function drainVolumes(
  { admin, record, findings, running }: DrainContext,
  all: readonly VolumeDrain[],
): Promise<VolumeDrain[]> {
  const able = all.filter(({ id, hasTargets }) => running.has(id) && hasTargets)
  if (able.length === 0) return []
  await setCordons(admin, record, new Map(able.map(({ id, paths }) => [id, paths.join(',')])))
  const logDirs = await admin.describeLogDirs({ brokerIds: able.map(({ id }) => id) })
  const unresponsive = able.filter(({ id }) => logDirs.get(id)?.ok !== true)
  const busy = able
    .flatMap((broker) => {
      const directories = logDirs.get(broker.id)
      return directories?.ok ? { ...broker, ...nextCopies(directories.value, broker.paths) } : []
    })
    .filter(({ left }) => left > 0)
  if (busy.length === 0) return unresponsive
  const full = busy.find(({ unplaceable }) => unplaceable !== undefined)
  if (full !== undefined) {
    const message = `No remaining volume on broker ${full.id} has enough space for partition ${full.unplaceable}. Add a volume, or enlarge one.`
    findings.warnings.push({ reason: REFUSED, message })
  }
  const moves = busy.flatMap(({ id, copies }) => copies.map((copy) => ({ ...copy, brokerId: id })))
  const outcomes = moves.length === 0 ? [] : await admin.alterReplicaLogDirs(moves)
  const count = busy.reduce((sum, { left }) => sum + left, 0)
  reportProgress(
    findings,
    `Replicas still to be moved off the removed volumes: ${count}.`,
    outcomes,
  )
  return [...busy, ...unresponsive]
}
