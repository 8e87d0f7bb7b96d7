import { type Logger, offset, partitionNameOf, TimeSlice } from '@samsa/base'
import type { LogEnvironment } from '../environment.ts'
import { LogPostponedError } from '../errors.ts'
import { fileNameOf, LOST_MARKERS_FILE } from '../files/names.ts'
import { unlinkIfThere } from '../files/small-files.ts'
import { isReportedGap, type Loss, type LossEvent, nextLoss } from '../loss/loss.ts'
import { formatLine, type LostRecords } from '../loss/lost-records.ts'
import { covers, formatOffsetRange, type OffsetRange } from '../offset-range.ts'
import { examineGap } from '../core/hold-back.ts'
import type { Log } from '../partition/log.ts'
import { discardManifest } from '../core/update-manifest.ts'
import { withOpenTransaction } from '../producer/producer-entry.ts'
import type { AssignedPartition, PartitionAssignments } from '../types.ts'
import { checkpointedEnd, isCheckpointed } from './directory-checkpoints.ts'
import { runOrFailDirectory } from './fail-directory.ts'
import { type LoadedDirectory, resetCleanerCheckpoints } from './load-directory.ts'
import type { PartitionDirectories } from './partition-directories.ts'
import type { PartitionMap } from './partition-map.ts'
import { type ReplicaResolver, withoutAssignment } from './replica-resolver.ts'

const NAMES_LOGGED_MAX = 20

export interface LoadedLogs {
  readonly environment: LogEnvironment
  readonly loaded: readonly LoadedDirectory[]
  readonly assignments: PartitionAssignments | undefined
  readonly logs: PartitionMap
  readonly replicas: ReplicaResolver
  readonly partitionDirectories: PartitionDirectories
  readonly lostRecords: LostRecords
}

interface LostEnd extends OffsetRange {
  readonly directory: string
  /** Whether the log is known to have reached a later offset. Otherwise only its last segment file is missing. */
  readonly isShortened: boolean
}

/**
 * Records what the loaded logs have lost, and only then updates the manifests and checkpoints, which are the evidence.
 * Returns the names of the partitions that end too early.
 */
export async function reportLosses(start: LoadedLogs): Promise<ReadonlySet<string>> {
  const { assignments, environment, loaded, logs, lostRecords, replicas } = start
  const current = [...logs.all(), ...replicas.withheldLogs()]
  const byName = Map.groupBy(current, ({ name }) => name)
  const assigned = [...(assignments?.all() ?? current.map(withoutAssignment))]

  // 1. Add the new losses to those of earlier starts, and save them.
  const directories = loaded.map(describeDirectory)
  const shortened = new Set<string>()
  const found: Loss[] = []
  const slice = new TimeSlice(environment.clock)
  for (const replica of assigned) {
    if (slice.isOver()) await slice.next()
    const name = partitionNameOf(replica)
    const [own, log] = [byName.get(name) ?? [], logs.get(replica.topic, replica.partition)]
    const end = replicas.mayBeIntact(name) ? undefined : findLostEnd(name, log, directories)
    if (end?.isShortened === true) shortened.add(name)
    // A withheld replica is offline until its stray directory is renamed or removed, and that may have every record.
    const lostEnd = replicas.isWithheld(name) ? undefined : end
    let known = own.length > 0 ? own.flatMap(knownLossesOf) : lostRecords.of(name)
    if (log === undefined && lostEnd !== undefined) known = after(known, emptied)
    const isRepaired = known.some((it) => it.state === 'repaired' && lostEnd && covers(it, lostEnd))
    const added = describeLosses(replica, own, isRepaired ? undefined : lostEnd)
    const others = known.filter((old) => !added.some((it) => formatLine(it) === formatLine(old)))
    lostRecords.set(name, [...others, ...added])
    found.push(...added)
  }
  // A log directory that cannot record its losses goes offline with its evidence, which new records would erase.
  await lostRecords.save({ isRequired: true })
  logLosses(environment.logger, found)

  // 2. Examine the gaps, and make each manifest describe its log as it is.
  const online = loaded.filter(({ state }) => !state.isOffline)
  const isNew = new Set(found)
  const update = async (some: readonly Log[]): Promise<void> => {
    await resetCleanerCheckpoints(online, new Set(some))
    for (const log of some) {
      if (!log.damage.hasChanged && !log.losses.some((it) => it.isGap || isNew.has(it))) continue
      await runOrFailDirectory(log.core.identity.directory, () => updateLog(log, isNew))
    }
  }
  await update(current)
  const futures = await replicas.settleUnchosen(loaded.flatMap(({ partitions }) => partitions))
  await update(futures)

  // 3. Update the checkpoints. Until then, the lines that a repair has left keep them from showing a loss.
  const open = [...current, ...futures]
  for (const { checkpoints, state } of online) {
    const isStale = checkpoints.isForeign || found.length + shortened.size > 0
    await runOrFailDirectory(state, () =>
      start.partitionDirectories.refreshCheckpoints(state, checkpoints, open, isStale),
    )
  }
  const isOnly = new Map(assigned.map((it) => [partitionNameOf(it), it.isOnlyReplica]))
  const saves = lostRecords.partitions.map((name) => {
    const isOnlyReplica = isOnly.get(name)
    if (isOnlyReplica === undefined) return lostRecords.apply(name, { type: 'replicaRemoved' })
    return lostRecords.apply(name, { type: 'started', isOnlyReplica })
  })
  await Promise.all(saves)
  return shortened
}

const emptied: LossEvent = { type: 'truncated', logEndOffset: 0 }

const after = (losses: readonly Loss[], event: LossEvent): Loss[] =>
  losses.flatMap((loss) => nextLoss(loss, event) ?? [])

/** A crash may have come between a change to the log and the update of its losses. */
function knownLossesOf({ damage, logEndOffset, logStartOffset }: Log): Loss[] {
  // A lost end whose offsets could not be skipped yet begins at the log end, and must stay a gap.
  const inLog = after(damage.known, { type: 'truncated', logEndOffset: logEndOffset + 1 })
  return after(inLog, { type: 'recordsDeleted', logStartOffset })
}

const describeDirectory = (directory: LoadedDirectory) => ({
  ...directory,
  names: new Set([...directory.unassigned, ...directory.partitions.map(({ log }) => log.name)]),
})

/** Compares the end of a log, or of a partition without a directory, with the manifest and the checkpoints. */
function findLostEnd(
  name: string,
  log: Log | undefined,
  all: readonly ReturnType<typeof describeDirectory>[],
): LostEnd | undefined {
  // The checkpoints of a log directory that holds a different copy of the partition describe that copy.
  const own = all.filter((it) => it.state === log?.core.identity.directory || !it.names.has(name))
  const listing = own.find(({ checkpoints }) => isCheckpointed(checkpoints, name))
  const directory = (log?.core.identity.directory ?? listing?.state)?.path
  if (directory === undefined) return undefined
  const { endOffset = 0, isEndUnknown = !listing!.isCleanStop } = log?.damage ?? {}
  const reached = Math.max(endOffset, ...own.map((it) => checkpointedEnd(it.checkpoints, name)))
  const from = log?.logEndOffset ?? listing!.checkpoints.logStartOffsets.get(name) ?? 0
  // A crash while a topic is deleted leaves checkpoint entries, which do not describe a new topic of that name.
  const wasDeleted =
    log === undefined &&
    !listing!.isCleanStop &&
    listing!.pendingDeletion.some((path) => fileNameOf(path).startsWith(`${name}.`))
  const to = isEndUnknown ? Infinity : reached
  if (wasDeleted || to <= from) return undefined
  return { directory, from, to, isShortened: reached > (log?.logEndOffset ?? 0) }
}

function describeLosses(
  replica: AssignedPartition,
  logs: readonly Log[],
  end: LostEnd | undefined,
): Loss[] {
  const partition = partitionNameOf(replica)
  const state = replica.isOnlyReplica ? 'lost' : 'pending'
  const gapIn = ({ core, logEndOffset }: Log, { from, to }: OffsetRange): Loss => {
    const [directory, foundAt] = [core.identity.directory.path, Math.max(logEndOffset, to)]
    return { partition, directory, from, to, state, isGap: true, foundAt }
  }
  const losses = logs.flatMap((log) => log.damage.gaps.map((gap) => gapIn(log, gap)))
  if (end === undefined) return losses
  const { directory, from, to } = end
  // An only replica skips a lost end that may have held markers, since `samsa log repair` needs offsets for them.
  const openCount = withOpenTransaction(logs[0]?.core.producers.values() ?? []).length
  const isSkipped = replica.isOnlyReplica && openCount > 0
  const skippedTo = Math.max(to === Infinity ? 0 : to, from + openCount)
  if (isSkipped) losses.push(gapIn(logs[0]!, { from, to: skippedTo }))
  if (!isSkipped || to === Infinity)
    losses.push({ partition, directory, from, to, state, isGap: false })
  return losses
}

async function updateLog(log: Log, isNew: ReadonlySet<Loss>): Promise<void> {
  const { core } = log
  if (log.isOffline) return
  const gaps = log.losses.filter((it) => isReportedGap(it) && it.to < Infinity)
  // The last new gap reaches beyond the log end if it is a lost end that must be skipped.
  const skipTo = offset(gaps.findLast((gap) => isNew.has(gap))?.to ?? 0)
  for (const gap of gaps) await examineGap(core, gap)
  core.isManifestStale = true
  try {
    await log.extendTo(skipTo)
    if (log.logEndOffset === 0) await discardManifest(core)
    else await log.flush('flush')
    await unlinkIfThere(core.environment.disk, `${log.path}/${LOST_MARKERS_FILE}`)
  } catch (error) {
    // On a full disk the old manifest stays, and the next start finds the same loss.
    if (!(error instanceof LogPostponedError)) throw error
  }
}

function logLosses(logger: Logger, losses: readonly Loss[]): void {
  const byName = [...Map.groupBy(losses, ({ partition }) => partition)]
  if (byName.length === 0) return
  const partitions = byName
    .slice(0, NAMES_LOGGED_MAX)
    .map(([name, own]) => `${name} (${own.map(formatOffsetRange).join(', ')})`)
  const message =
    'partitions have lost records since this node last ran. Replicated partitions are restored from their ' +
    'other replicas. If a partition has no other replica, stop the node before clients write to it and ' +
    'restore its files from a disk backup. "samsa status" shows the losses that remain'
  logger.log('error', message, { count: byName.length, partitions: partitions.join(', ') })
}
