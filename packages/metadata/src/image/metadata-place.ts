import { BrokerError, type Disk, isoTime, ZERO_UUID } from '@samsa/base'
import { partitionsIn } from '@samsa/log'
import { METADATA_LOG_DIRECTORY, type MetadataLogInfo, type StorageInfo } from './storage-info.ts'

/** Under these settings a node would lose sight of what its directories hold. */
export class MetadataPlaceError extends BrokerError {
  override readonly name = 'MetadataPlaceError'
  readonly code = 'METADATA_PLACE'
  /** Where the metadata lies, as far as that is known. */
  readonly metadataLogDirs: readonly string[]

  constructor(message: string, metadataLogDirs: readonly string[] = []) {
    super(message)
    this.metadataLogDirs = metadataLogDirs
  }
}

export interface MetadataSettings {
  /** `metadata.log.dir`, or the first of `log.dirs`. */
  readonly metadataDirectory: string
  /** Somebody has written `metadata.log.dir`. */
  readonly isChosen: boolean
  /** Other nodes have the metadata log, so this one can fetch it again. */
  readonly hasOtherVoters?: boolean
  /** `samsa.lost.log.dirs`: directory ids, or `*` for all. */
  readonly givenUp?: readonly string[]
}

/**
 * Before anything is written: whether the metadata is where the settings look for it. A new disk in front
 * of `log.dirs`, a changed order, a directory that is not mounted would each begin an empty cluster, and
 * what the others hold would be nobody's. Returns the metadata logs that the settings pass over on
 * purpose. `found` are all directories of the settings. Rejects with `MetadataPlaceError` or `DiskError`.
 */
export async function checkMetadataPlace(
  disk: Disk,
  found: readonly StorageInfo[],
  settings: MetadataSettings,
): Promise<readonly StorageInfo[]> {
  const own = found.find(({ path }) => path === settings.metadataDirectory)
  const kin = found.filter((other) => isKin(other, own))
  refuseTwins(kin)
  const others = kin.filter((other) => other !== own && other.metadataLog !== undefined)
  if (own?.metadataLog !== undefined) {
    if (others.length > 0 && !settings.isChosen) throw severalLogs([own, ...others])
    return others
  }
  if (others.length > 1) throw severalLogs(others)
  if (others.length === 1) throw isElsewhere('lies', others[0]!.path, settings)

  const here = disk.absolutePath(settings.metadataDirectory)
  const lastPlace = kin.find(({ known }) => known !== undefined)?.known?.metadataLogDir ?? here
  if (lastPlace !== here) throw isElsewhere('lay', lastPlace, settings)
  for (const directory of kin) {
    if (!(await hasServed(disk, directory))) continue
    if (settings.hasOtherVoters !== true) throw isGone(directory, settings)
    if (!own?.meta) await checkDiskGivenUp(disk, directory, settings)
  }
  return []
}

/**
 * A directory that is not formatted may only be unmounted. If its disk came back later, a voter would return to an
 * earlier state and forget what it had acknowledged since.
 */
async function checkDiskGivenUp(
  disk: Disk,
  { known, meta, path }: StorageInfo,
  { givenUp = [], metadataDirectory }: MetadataSettings,
): Promise<void> {
  const here = disk.absolutePath(metadataDirectory)
  const id = [...(known?.paths ?? [])].find(([, lastPath]) => lastPath === here)?.[0]
  const folder = `${metadataDirectory}/${METADATA_LOG_DIRECTORY}`
  if (givenUp.includes('*')) return
  if (id === undefined ? (await disk.status(folder)) !== undefined : givenUp.includes(id)) return
  const step =
    id === undefined ? `create the empty folder ${folder}` : `set samsa.lost.log.dirs=${id}`
  throw new MetadataPlaceError(
    `${path} has served cluster ${meta!.clusterId}, and ${metadataDirectory}, which should have its metadata ` +
      `log, is not formatted. Mount that disk. If it is permanently lost, ${step} and start the node with ` +
      '--format: it fetches the metadata from the other controllers.',
  )
}

/** Formatted for the same cluster and node; others are refused as what they are. */
function isKin({ meta }: StorageInfo, own: StorageInfo | undefined): boolean {
  if (meta === null) return false
  const wanted = own?.meta ?? meta
  return meta.clusterId === wanted.clusterId && meta.nodeId === wanted.nodeId
}

function refuseTwins(kin: readonly StorageInfo[]): void {
  const paths = new Map<string, string>()
  for (const { path, meta } of kin) {
    const { directoryId } = meta!
    if (directoryId === ZERO_UUID) continue
    const twin = paths.get(directoryId)
    paths.set(directoryId, path)
    if (twin === undefined) continue
    throw new MetadataPlaceError(
      `${twin} and ${path} have the same directory.id (${directoryId}): one is a copy of the other, or a ` +
        'link to it. Name only one of them in log.dirs.',
    )
  }
}

/** Whether a node has run on the directory, which it does only with a metadata log. */
export async function hasServed(disk: Disk, { path, known }: StorageInfo): Promise<boolean> {
  if (known !== undefined) return true
  const partitions = await partitionsIn(disk, path)
  if (partitions?.names.some((name) => name !== METADATA_LOG_DIRECTORY) === true) return true
  // Written while a node runs, the first time after five seconds.
  return (await disk.list(path)).some((name) => name.endsWith('-offset-checkpoint'))
}

function isElsewhere(
  verb: 'lies' | 'lay',
  there: string,
  { metadataDirectory, isChosen }: MetadataSettings,
): MetadataPlaceError {
  const when = verb === 'lay' ? ' when it last ran' : ''
  const key = isChosen ? 'metadata.log.dir' : 'the first of log.dirs'
  return new MetadataPlaceError(
    `The metadata of this node ${verb} in ${there}${when}, and the settings look for it in ` +
      `${metadataDirectory} (${key}). To go on with all there is, write metadata.log.dir=${there}`,
    [there],
  )
}

function severalLogs(found: readonly StorageInfo[]): MetadataPlaceError {
  const paths = found.map(({ path }) => path)
  const told = found.map(({ path, metadataLog }) => `${path} (${sizeAndDate(metadataLog!)})`)
  const choices = paths.map((path) => `metadata.log.dir=${path}`)
  return new MetadataPlaceError(
    `A node has one metadata log, and there is one in ${told.join(' and one in ')}. Choose: write ` +
      `${choices.join(' or ')}; what the other has is left as it is.`,
    paths,
  )
}

function sizeAndDate({ sizeBytes, firstMs, lastMs }: MetadataLogInfo): string {
  return `${sizeBytes} bytes, written from ${isoTime(firstMs)} to ${isoTime(lastMs)}`
}

function isGone(
  { path, meta, known }: StorageInfo,
  { metadataDirectory }: MetadataSettings,
): MetadataPlaceError {
  const where =
    known === undefined
      ? 'no directory of the settings has the metadata log of that cluster'
      : `its metadata log, which lay in ${metadataDirectory}, is not there`
  return new MetadataPlaceError(
    `${path} has served cluster ${meta!.clusterId}, and ${where}. Mount the disk that has ` +
      `${METADATA_LOG_DIRECTORY}, restore it from a backup or from another node, or name its directory: ` +
      `metadata.log.dir=DIR. Do not empty ${path}: its partitions can be served again with that log. The ` +
      'configuration names no other controller from which to fetch it; if there are some, list them in ' +
      'controller.quorum.bootstrap.servers. For a new, empty cluster, use other log.dirs.',
  )
}
