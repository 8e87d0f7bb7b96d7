import { isQuantity, parseQuantity } from '../kube/quantity.ts'
import type { Storage } from '../resources/shared.ts'
import { canonicalJson } from '../runtime/digest.ts'
import { InvalidResourceError } from '../runtime/invalid-resource-error.ts'
import type { Warn } from './plan.ts'
import type { RememberedPool } from './remembered-pools.ts'
import { type DataVolume, dataVolumesOf, isPersistent, metadataVolumeOf } from './volumes.ts'
import type { WantedPool } from './wanted-pools.ts'

export function checkStorage({ name, spec: { storage } }: WantedPool): void {
  const fault = faultOf(storage)
  if (fault !== undefined) {
    throw new InvalidResourceError(`The storage of pool ${name} ${fault}.`)
  }
}

function faultOf(storage: Storage): string | undefined {
  const volumes = dataVolumesOf(storage)
  if (volumes.length === 0) return 'has no volumes: add one'
  if (storage.type === 'jbod') {
    const ids = new Set(volumes.map(({ spec }) => spec.id))
    if (ids.has(undefined)) return 'needs a unique id for each volume'
    const twice = volumes.find(({ spec }) => !ids.delete(spec.id))
    if (twice !== undefined)
      return `has two volumes with the id ${twice.spec.id}: use a unique id for each`
  }
  for (const volume of volumes) {
    const field = isPersistent(volume) ? 'size' : 'sizeLimit'
    const size = volume.spec[field]
    if (
      size === undefined ||
      (isQuantity(size) && (field === 'sizeLimit' || parseQuantity(size) > 0))
    )
      continue
    return `has the invalid ${field} "${size}": use a positive Kubernetes quantity, such as 10Gi or 10G`
  }
  if (volumes.some((volume) => isPersistent(volume) && volume.spec.size === undefined)) {
    return 'needs a size, such as 100Gi, for each persistent-claim'
  }
  if (volumes.filter(({ spec }) => spec.kraftMetadata === 'shared').length > 1) {
    return 'has kraftMetadata on several volumes: keep it on one'
  }
  if (volumes.some(isPersistent) && !isPersistent(metadataVolumeOf(storage))) {
    return 'would persist partitions but not their metadata: set kraftMetadata on a persistent-claim volume'
  }
  return undefined
}

/**
 * Returns the storage that a pool actually uses. If a change cannot be applied to existing volumes, all storage
 * changes are ignored, as in Strimzi.
 */
export function storageInEffect(
  { name, spec }: WantedPool,
  remembered: RememberedPool | undefined,
  occupancy: string | undefined,
  warn: Warn,
): Storage {
  if (remembered?.storage === undefined || remembered.nodeIds.length === 0) return spec.storage
  const obstacle = obstacleOf(remembered.storage, spec.storage)
  if (obstacle !== undefined) {
    warn({
      reason: 'KafkaStorage',
      message:
        `All storage changes of pool ${name} are ignored: ${obstacle}. Undo that change, or reassign the ` +
        'partitions to a new pool. Only deleteClaim: false still takes effect.',
    })
    return remembered.storage
  }
  if (occupancy === undefined) return spec.storage
  warn({ reason: 'KafkaStorage', message: `Pool ${name} keeps its current volumes: ${occupancy}.` })
  return withNewVolumes(remembered.storage, spec.storage)
}

/**
 * Returns a node pool's current volumes plus those that its spec adds. The new volumes are added right away,
 * because replicas may need that space to move off the volumes being removed.
 */
function withNewVolumes(before: Storage, after: Storage): Storage {
  if (before.type !== 'jbod' || after.type !== 'jbod') return before
  const had = before.volumes ?? []
  const added = (after.volumes ?? [])
    .filter(({ id }) => had.every((volume) => volume.id !== id))
    .map((volume) => {
      const { kraftMetadata: _, ...unmarked } = volume
      return unmarked
    })
  const both = { ...before, volumes: [...had, ...added] }
  return metadataVolumeOf(both).name === metadataVolumeOf(before).name ? both : before
}

function obstacleOf(before: Storage, after: Storage): string | undefined {
  if (before.type !== after.type) return `the storage type cannot change from ${before.type}`
  const volumes = new Map(dataVolumesOf(after).map((volume) => [volume.name, volume]))
  const metadata = metadataVolumeOf(before)
  if (!volumes.has(metadata.name)) {
    return `volume ${metadata.spec.id} holds the metadata log, and can be removed only after kraftMetadata has moved the log to another volume`
  }
  return dataVolumesOf(before)
    .map((volume) => volumeObstacleOf(volume, volumes.get(volume.name) ?? volume))
    .find((obstacle) => obstacle !== undefined)
}

function volumeObstacleOf({ name, spec }: DataVolume, after: DataVolume): string | undefined {
  const changed = (['type', 'class', 'selector', 'sizeLimit'] as const).find(
    (field) => canonicalJson(spec[field]) !== canonicalJson(after.spec[field]),
  )
  if (changed !== undefined) return `the ${changed} of volume ${name} cannot change`
  const shrinks = parseQuantity(after.spec.size) < parseQuantity(spec.size)
  return shrinks ? `volume ${name} cannot shrink from ${spec.size}` : undefined
}
