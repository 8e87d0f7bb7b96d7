import {
  BrokerError,
  type Clock,
  type Disk,
  type DiskError,
  leaderEpoch,
  type NodeId,
  offset,
  type Random,
  type Uuid,
} from '@samsa/base'
import {
  LogDirectoryIdentityError,
  type MetaProperties,
  newDirectoryId,
  readMetaProperties,
  writeMetaProperties,
} from '@samsa/log'
import type { BatchTools } from '@samsa/protocol'
import { firstVoters, writeSnapshot } from '@samsa/raft'
import type { ScramUser } from '@samsa/security'
import { featureRecords, writeBootstrap } from './bootstrap.ts'
import { checkFeatures, dependencyComplaint, METADATA_VERSION } from './features.ts'
import type { InitialVoter } from './initial-voters.ts'
import { hasScram } from './metadata-version.ts'
import { holdsMovedMetadata, refuseOwnerlessData } from './ownerless-data.ts'
import { partitionsWithData } from './partitions-with-data.ts'
import { scramRecord } from './scram-record.ts'
import { lookAtDirectory, METADATA_LOG_DIRECTORY } from './storage-info.ts'
import { type StorageSurvey, surveyStorage } from './storage-survey.ts'

/** The directory belongs to somebody already. */
export class AlreadyFormattedError extends BrokerError {
  override readonly name = 'AlreadyFormattedError'
  readonly code = 'STORAGE_ALREADY_FORMATTED'
  readonly path: string

  constructor(path: string, { clusterId, nodeId }: MetaProperties) {
    super(
      `${path} is formatted already (cluster ${clusterId}, node ${nodeId}). Use --ignore-formatted ` +
        'to leave it as it is, or remove it first.',
    )
    this.path = path
  }
}

/** Something about the options of formatting is not possible. */
export class FormatOptionError extends BrokerError {
  override readonly name = 'FormatOptionError'
  readonly code = 'STORAGE_FORMAT_OPTION'
}

export interface FormatOptions {
  readonly disk: Disk
  readonly random: Random
  readonly clock: Clock
  readonly tools: BatchTools
  /** `log.dirs` and, where it is another, `metadata.log.dir`; made where they do not exist. */
  readonly directories: readonly string[]
  /** `metadata.log.dir`, by default the first of `log.dirs`; one of `directories`. */
  readonly metadataDirectory: string
  /** Somebody has written `metadata.log.dir`. */
  readonly isMetadataChosen?: boolean
  /** As the configuration suggests: a metadata log that was lost can be fetched again. */
  readonly hasOtherVoters?: boolean
  readonly clusterId: string
  readonly nodeId: NodeId
  readonly metadataVersion: number
  /** Levels of other features; those left out are at 0. */
  readonly features: ReadonlyMap<string, number>
  /** Who can log in from the cluster's first moment: its own nodes, as a rule. */
  readonly scramUsers?: readonly ScramUser[] | undefined
  /**
   * Voters of a quorum whose log says who votes (KIP-853, `kraft.version` 1); null where the configuration
   * names them (`kraft.version` 0), and for a node that finds the quorum by itself.
   */
  readonly initialVoters: readonly InitialVoter[] | null
  /** Directories of this very cluster and node may be formatted already; they are left alone. */
  readonly ignoresFormatted: boolean
  /** Ids of directories that are lost for good: new ones may take their paths. */
  readonly givenUp?: readonly string[]
  /** Told what is going to be formatted, before anything is written; may refuse it. */
  readonly prepare?: (paths: readonly string[]) => Promise<void>
}

export interface FormatResult {
  readonly formatted: readonly string[]
  readonly alreadyFormatted: readonly string[]
  /**
   * Left alone: they were formatted when the node last ran and are empty now, as a folder is where a disk is
   * not mounted; or they cannot be read. The node can do without them for a while.
   */
  readonly away?: readonly string[]
}

/**
 * Makes directories that a node can start on, as kafka-storage format does: `meta.properties` with a
 * fresh directory id, `bootstrap.checkpoint` with the feature levels, and where the log is to say who votes a
 * first snapshot with the voters. `meta.properties` comes last: what a crash leaves is not formatted.
 * All of it is on the platter when it resolves. Rejects with `AlreadyFormattedError`,
 * `OwnerlessDataError`, `LogDirectoryIdentityError`, `MetadataPlaceError`, `FormatOptionError`,
 * `FeatureLevelError`, `MetadataVersionError`, and nothing was written; or with `DiskError`.
 */
export async function formatDirectories(options: FormatOptions): Promise<FormatResult> {
  checkOptions(options)
  const { disk, metadataDirectory, isMetadataChosen: isChosen = false, tools } = options
  const { givenUp = [] } = options
  // Formatted as the only voter, the node would start an empty cluster instead of fetching the log.
  const staysAlone =
    options.initialVoters?.length === 1 &&
    (await lookAtDirectory(disk, metadataDirectory)).meta === null
  const hasOtherVoters = options.hasOtherVoters === true && !staysAlone
  const survey = await surveyStorage(disk, options.directories, {
    metadataDirectory,
    isChosen,
    hasOtherVoters,
    givenUp,
  })
  const tellers = { disk, random: options.random, tools, metadataDirectory, survey }
  const isNewNode = survey.found.every(({ meta }) => meta === null)
  const [formatted, alreadyFormatted, away]: [string[], string[], string[]] = [[], [], []]
  let failure: DiskError | undefined
  for (const found of survey.found) {
    const { path, meta } = found
    if (meta !== null) {
      checkOwner(path, meta, options)
      alreadyFormatted.push(path)
    } else if (found.failure !== undefined && !isNewNode && path !== metadataDirectory) {
      away.push(path)
    } else if (await isAway(path, survey, options)) away.push(path)
    else {
      failure ??= found.failure
      if (found.failure === undefined && !(await holdsMovedMetadata(path, tellers))) {
        await refuseOwnerlessData(path, tellers)
      }
      formatted.push(path)
    }
  }
  refuseMistyped(formatted)
  if (formatted.length > 0) await options.prepare?.(formatted)
  if (failure !== undefined) throw failure
  for (const path of formatted) await formatDirectory(path, options)
  return { formatted, alreadyFormatted, ...(away.length > 0 && { away }) }
}

/** An empty disk that is mounted in the place of another is a new one. */
async function isAway(
  path: string,
  { away }: StorageSurvey,
  { disk, givenUp = [] }: FormatOptions,
): Promise<boolean> {
  const id = away.get(path)
  if (id === undefined || givenUp.includes(id) || givenUp.includes('*')) return false
  // Of a link's target, not of the link.
  const [folder, parent] = [await disk.status(path), await disk.status(`${path}/..`)]
  return folder === undefined || folder.device === parent?.device
}

function checkOptions(options: FormatOptions): void {
  const { clusterId, directories, metadataVersion, features, scramUsers = [] } = options
  if (scramUsers.length > 0 && !hasScram(metadataVersion)) {
    throw new FormatOptionError(
      'SCRAM users need metadata.version 3.5-IV2: choose a later --release-version.',
    )
  }
  if (!/^[\w.-]+$/.test(clusterId)) {
    throw new FormatOptionError(
      `The cluster id ${JSON.stringify(clusterId)} is not one: use letters, digits, "_", "." and ` +
        '"-", best what samsa storage random-uuid prints.',
    )
  }
  if (new Set(directories).size < directories.length) {
    throw new FormatOptionError('A log directory is named twice: correct log.dirs.')
  }
  const levels = new Map([...features, [METADATA_VERSION, metadataVersion] as const])
  checkFeatures({ metadataVersion, levels }, false)
  for (const [feature, level] of features) {
    const complaint = dependencyComplaint(feature, level, metadataVersion)
    if (complaint !== null)
      throw new FormatOptionError(`${complaint}: choose a later --release-version.`)
  }
}

/** What a shell takes away or replaces would be part of the folder's name. */
function refuseMistyped(paths: readonly string[]): void {
  const path = paths.find((it) => /^["'~$]/.test(it))
  if (path === undefined) return
  throw new FormatOptionError(
    `${path} would be a folder whose name begins with ${path[0]}: nothing is replaced in settings. Write the ` +
      'whole path into log.dirs, without quotes.',
  )
}

function checkOwner(path: string, meta: MetaProperties, options: FormatOptions): void {
  if (!options.ignoresFormatted) throw new AlreadyFormattedError(path, meta)
  const { clusterId, nodeId } = options
  if (meta.clusterId !== clusterId) {
    throw new LogDirectoryIdentityError(path, 'cluster', meta.clusterId, clusterId)
  }
  if (meta.nodeId !== nodeId) {
    throw new LogDirectoryIdentityError(path, 'node', String(meta.nodeId), String(nodeId))
  }
}

async function formatDirectory(path: string, options: FormatOptions): Promise<void> {
  const { disk, clock, random, tools, clusterId, nodeId } = options
  await makeDirectory(disk, path)
  if ((await readMetaProperties(disk, path)) !== undefined) {
    throw new FormatOptionError(
      `A log directory is named twice: ${path} is another name of one that has just been formatted. Correct log.dirs.`,
    )
  }
  const { initialVoters, metadataDirectory } = options
  const own =
    path === metadataDirectory ? initialVoters?.find(({ id }) => id === nodeId) : undefined
  const directoryId = own?.directoryId ?? newDirectoryId(random)
  const records = featureRecords(options.metadataVersion, options.features)
  const users = (options.scramUsers ?? []).map(scramRecord)
  await writeBootstrap(disk, path, [...records, ...users], tools, clock.wallMs())
  const isMoved = (await partitionsWithData(disk, path)).includes(METADATA_LOG_DIRECTORY)
  if (path === metadataDirectory && initialVoters !== null && !isMoved) {
    await writeFirstSnapshot(path, directoryId, initialVoters, options)
  }
  await writeMetaProperties(disk, path, { clusterId, nodeId, directoryId })
}

async function writeFirstSnapshot(
  path: string,
  ownDirectoryId: Uuid,
  initialVoters: readonly InitialVoter[],
  { disk, clock, tools }: FormatOptions,
): Promise<void> {
  const directory = `${path}/${METADATA_LOG_DIRECTORY}`
  await makeDirectory(disk, directory)
  const nowMs = clock.wallMs()
  const snapshot = {
    id: { offset: offset(0), epoch: leaderEpoch(0) },
    lastContainedLogTimestampMs: nowMs,
    kraftVersion: 1,
    voters: firstVoters(
      initialVoters.map((voter) => ({
        ...voter,
        directoryId: voter.directoryId ?? ownDirectoryId,
      })),
    ),
    records: [],
  }
  await writeSnapshot(disk, directory, snapshot, tools, nowMs)
}

/** With the directories above it, and on the platter. */
async function makeDirectory(disk: Disk, path: string): Promise<void> {
  const status = await disk.status(path)
  if (status?.isDirectory === true) return
  // The absolute path has `/` as its separator on Windows too.
  const parent = dirname(path.includes('\\') ? disk.absolutePath(path) : path)
  await makeDirectory(disk, parent)
  await disk.makeDirectory(path)
  await disk.syncDirectory(parent)
}

/** What a relative path of one part lies in is `.`. */
function dirname(path: string): string {
  const trimmed = path.replace(/\/+$/, '')
  const slash = trimmed.lastIndexOf('/')
  if (slash === -1) return '.'
  return trimmed.slice(0, slash) || '/'
}
