import type { Pod } from '../kube/objects.ts'
import type { Storage, Volume } from '../resources/shared.ts'

/** A volume of a pool's storage, as each of its pods has it. */
export interface DataVolume {
  /** In the pod: `data`, or with JBOD `data-ID`. */
  readonly name: string
  readonly mountPath: string
  readonly spec: Volume
}

const mountPathOf = (name: string): string => `/var/lib/kafka/${name}`

/** In the order of their ids. */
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

/** The one that is marked, or else the first that outlives its pod. `storage` has at least one. */
export function metadataVolumeOf(storage: Storage): DataVolume {
  const volumes = dataVolumesOf(storage)
  const marked = volumes.find(({ spec }) => spec.kraftMetadata === 'shared')
  return marked ?? volumes.find(isPersistent) ?? volumes[0]!
}

export const keepsMetadata = (storage: Storage): boolean => isPersistent(metadataVolumeOf(storage))

export const claimName = ({ name }: DataVolume, pod: string): string => `${name}-${pod}`

/** A folder in the volume, whose root may hold `lost+found`. */
export function logDirectory({ mountPath }: Pick<DataVolume, 'mountPath'>, nodeId: number): string {
  return `${mountPath}/kafka-log${nodeId}`
}

export function logDirectoriesOf(storage: Storage, nodeId: number): string[] {
  return dataVolumesOf(storage).map((volume) => logDirectory(volume, nodeId))
}

const DATA_VOLUME = /^data(-\d+)?$/

/** Without the claims that a template adds. */
export function dataClaimNamesIn({ spec }: Pod): string[] {
  const volumes = (spec['volumes'] ?? []) as readonly {
    readonly name: string
    readonly persistentVolumeClaim?: { readonly claimName: string }
  }[]
  return volumes
    .filter(({ name }) => DATA_VOLUME.test(name))
    .flatMap(({ persistentVolumeClaim }) => persistentVolumeClaim?.claimName ?? [])
}

/** Those that the pod was made with. */
export function logDirectoriesIn({ spec }: Pod, nodeId: number): string[] {
  const volumes = (spec['volumes'] ?? []) as readonly { readonly name: string }[]
  return volumes
    .filter(({ name }) => DATA_VOLUME.test(name))
    .map(({ name }) => logDirectory({ mountPath: mountPathOf(name) }, nodeId))
}
