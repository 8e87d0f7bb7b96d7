/** Checks whether volumes that were removed from a pool's spec can be dropped safely. */
import { partitionName } from '@samsa/base'
import { valueOf } from '@samsa/client'
import { claimKind, podKind } from '../kube/kinds.ts'
import { isPodReady } from '../kube/objects.ts'
import { podName } from '../model/names.ts'
import type { PoolPlan } from '../model/plan.ts'
import type { RememberedPool } from '../model/remembered-pools.ts'
import { claimName, type DataVolume, dataVolumesOf, logDirectory } from '../model/volumes.ts'
import { isPodCurrent } from '../pod-sets/revision.ts'
import { podSetKind } from '../resources/kinds.ts'
import { annotation } from '../resources/labels.ts'
import { type QueryCluster, readyNodesOf } from './query-cluster.ts'
import type { ClusterPass } from './cluster-pass.ts'

const GIVE_UP = `discard the data by annotating the Kafka with ${annotation.skipScaleDownCheck}=true`

/**
 * Returns why the volumes removed from a pool's spec must be kept; undefined if they can be dropped. The caller
 * passes the IDs of the nodes that remain in the pool.
 */
export async function volumeObstacleOf(
  pass: ClusterPass,
  pool: PoolPlan,
  before: RememberedPool | undefined,
  keptIds: ReadonlySet<number>,
  queryCluster: QueryCluster,
): Promise<string | undefined> {
  if (before?.storage === undefined) return undefined
  const kept = new Set(dataVolumesOf(pool.spec.storage).map(({ name }) => name))
  const pods = before.nodeIds.map((id) => podName(pass.kafka.metadata.name, pool.name, id))
  const leaving = dataVolumesOf(before.storage).filter(
    (volume) => !kept.has(volume.name) && !isUnbound(pass, volume, pods),
  )
  if (leaving.length === 0) return undefined
  const unsettled = pool.spec.roles.includes('controller')
    ? pods.find((pod) => !isSettled(pass, pod))
    : undefined
  if (unsettled !== undefined) {
    return `a removed volume may hold the metadata log until pod ${unsettled} is ready with the latest change (wait, or ${GIVE_UP})`
  }
  const brokerIds = before.brokerIds.filter((id) => keptIds.has(id))
  if (brokerIds.length === 0) return undefined
  const response = await queryCluster(readyNodesOf(pass, 'brokerRole'), async (admin) =>
    [...(await admin.describeLogDirs({ brokerIds }))].flatMap(([id, directories]) =>
      leaving.flatMap((volume) => {
        const directory = valueOf(directories).find(({ path }) => path === logDirectory(volume, id))
        if (directory !== undefined && directory.errorCode !== 0) {
          return `volume ${volume.name} of broker ${id} has failed and may hold replicas`
        }
        const [replica] = directory?.replicas ?? []
        if (replica === undefined) return []
        const name = partitionName(replica.topic, replica.partition)
        return `volume ${volume.name} of broker ${id} still holds replicas, such as ${name}`
      }),
    ),
  )
  const [obstacle] = response.ok
    ? response.value
    : ['some brokers did not report whether the removed volumes hold replicas']
  return obstacle && `${obstacle} (wait until the replicas have moved, or ${GIVE_UP})`
}

/**
 * Whether all PVCs of a volume are Pending, for example because the storage class is missing. Such a volume holds
 * no data, so it can be removed without asking the broker, whose pod cannot start anyway.
 */
function isUnbound(
  { inventory }: ClusterPass,
  volume: DataVolume,
  pods: readonly string[],
): boolean {
  const claims = new Map(inventory.observed(claimKind).map((one) => [one.metadata.name, one]))
  return pods.every((pod) => claims.get(claimName(volume, pod))?.status?.phase === 'Pending')
}

/**
 * Whether a pod is ready and runs the definition in its StrimziPodSet. A node moves its metadata log to another
 * volume only at startup, so a changed StrimziPodSet alone does not prove that the log has moved.
 */
function isSettled({ inventory }: ClusterPass, name: string): boolean {
  const sets = inventory.observed(podSetKind)
  const listed = sets.flatMap(({ spec }) => spec.pods).find((pod) => pod.metadata.name === name)
  const live = inventory.observed(podKind).find((pod) => pod.metadata.name === name)
  return (
    listed !== undefined && live !== undefined && isPodReady(live) && isPodCurrent(live, listed)
  )
}
