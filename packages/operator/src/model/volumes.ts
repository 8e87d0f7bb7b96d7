import type { Pod } from '../kube/objects.ts'
import type { Storage, Volume } from '../resources/shared.ts'

/** One volume of a pool's storage, as mounted in each pod. */
export interface DataVolume {
  /** The volume's name in the pod: `data`, or `data-ID` with JBOD. */
  readonly name: string
  readonly mountPath: string
  readonly spec: Volume
}

export const mountPathOf = (name: string): string => `/var/lib/kafka/${name}`

/** Returns the volumes of a storage spec, sorted by ID. */
export function dataVolumesOf(storage: Storage): DataVolume[] {
  const named = (name: string, spec: Volume): DataVolume => ({
    name,
    mountPath: mountPathOf(name),
    spec,
  })
  if (storage.type !== 'jbod') return [named('data', storage)]
  return (storage.volumes ?? [])
    .toSorted((one, other) => (one.id ?? 0) - (other.id ?? 0))
    .map((volume) => named(`data-${volume.id}`, volume))
}

export const isPersistent = ({ spec }: DataVolume): boolean => spec.type === 'persistent-claim'

/**
 * Returns the volume for the metadata log: the one with `kraftMetadata`, otherwise the first persistent one,
 * otherwise the first. `storage` must have a volume.
 */
export function metadataVolumeOf(storage: Storage): DataVolume {
  const volumes = dataVolumesOf(storage)
  const marked = volumes.find(({ spec }) => spec.kraftMetadata === 'shared')
  return marked ?? volumes.find(isPersistent) ?? volumes[0]!
}

export const keepsMetadata = (storage: Storage): boolean => isPersistent(metadataVolumeOf(storage))

export const claimName = ({ name }: DataVolume, pod: string): string => `${name}-${pod}`

/** The log directory is a subdirectory of the volume, because the volume's root may contain `lost+found`. */
export function logDirectory({ mountPath }: Pick<DataVolume, 'mountPath'>, nodeId: number): string {
  return `${mountPath}/kafka-log${nodeId}`
}

export function logDirectoriesOf(storage: Storage, nodeId: number): string[] {
  return dataVolumesOf(storage).map((volume) => logDirectory(volume, nodeId))
}

const DATA_VOLUME = /^data(-\d+)?$/

/** Returns the names of a pod's data PVCs, excluding PVCs added by a template. */
export function dataClaimNamesIn({ spec }: Pod): string[] {
  const volumes = (spec['volumes'] ?? []) as readonly {
    readonly name: string
    readonly persistentVolumeClaim?: { readonly claimName: string }
  }[]
  return volumes
    .filter(({ name }) => DATA_VOLUME.test(name))
    .flatMap(({ persistentVolumeClaim }) => persistentVolumeClaim?.claimName ?? [])
}

/** Returns the log directories on the volumes that a pod was created with. */
export function logDirectoriesIn({ spec }: Pod, nodeId: number): string[] {
  const volumes = (spec['volumes'] ?? []) as readonly { readonly name: string }[]
  return volumes
    .filter(({ name }) => DATA_VOLUME.test(name))
    .map(({ name }) => logDirectory({ mountPath: mountPathOf(name) }, nodeId))
}
