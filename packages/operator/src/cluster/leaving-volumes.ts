/** Whether the volumes that a pool no longer names may go. */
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
import { type Ask, readyNodesOf } from './ask-cluster.ts'
import type { ClusterPass } from './cluster-pass.ts'

const GIVE_UP = `give them up with the annotation ${annotation.skipScaleDownCheck}=true on the Kafka`

/** Why they have to stay. `keptIds`: the nodes that do not go in this pass. */
export async function volumeObstacleOf(
  pass: ClusterPass,
  pool: PoolPlan,
  before: RememberedPool | undefined,
  keptIds: ReadonlySet<number>,
  ask: Ask,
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
    return `a volume that goes may hold the metadata log until pod ${unsettled} is ready with the last change (wait, or ${GIVE_UP})`
  }
  const brokerIds = before.brokerIds.filter((id) => keptIds.has(id))
  if (brokerIds.length === 0) return undefined
  const answer = await ask(readyNodesOf(pass, 'brokerRole'), async (admin) =>
    [...(await admin.describeLogDirs({ brokerIds }))].flatMap(([id, directories]) =>
      leaving.flatMap((volume) => {
        const directory = valueOf(directories).find(({ path }) => path === logDirectory(volume, id))
        if (directory !== undefined && directory.errorCode !== 0) {
          return `the volume ${volume.name} of broker ${id} has failed, and may hold replicas`
        }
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
  return obstacle && `${obstacle} (wait until they have moved, or ${GIVE_UP})`
}

/** As with a class that does not exist. Such a volume holds nothing, and the pod that waits for it cannot say so. */
function isUnbound(
  { inventory }: ClusterPass,
  volume: DataVolume,
  pods: readonly string[],
): boolean {
  const claims = new Map(inventory.observed(claimKind).map((one) => [one.metadata.name, one]))
  return pods.every((pod) => claims.get(claimName(volume, pod))?.status?.phase === 'Pending')
}

/** A node moves its metadata log when it starts, which may be long after its set has named another volume. */
function isSettled({ inventory }: ClusterPass, name: string): boolean {
  const sets = inventory.observed(podSetKind)
  const listed = sets.flatMap(({ spec }) => spec.pods).find((pod) => pod.metadata.name === name)
  const live = inventory.observed(podKind).find((pod) => pod.metadata.name === name)
  return (
    listed !== undefined && live !== undefined && isPodReady(live) && isPodCurrent(live, listed)
  )
}
