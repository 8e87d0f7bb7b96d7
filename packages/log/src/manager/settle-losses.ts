import { offset, partitionName } from '@samsa/base'
import type { LogEnvironment } from '../environment.ts'
import { LogPostponedError } from '../errors.ts'
import { writeLostMarkers } from '../manifest/lost-markers-file.ts'
import { hidesTransactions, type OffsetRange } from '../manifest/offset-range.ts'
import type { Log } from '../partition/log.ts'
import { discardManifest } from '../partition/update-manifest.ts'
import { trackGaps } from '../recovery/track-gaps.ts'
import { findUndecidedGaps, firstOffsetsOf } from '../recovery/undecided-gaps.ts'
import { findHidingGaps } from '../tier/hiding-gaps.ts'
import type { LogLoss, PartitionAssignments } from '../types.ts'
import { runOrFailDirectory } from './fail-directory.ts'
import type { LoadedDirectory } from './load-directory.ts'
import { findLosses, type FoundLoss, logLosses, resetCleanerCheckpoints } from './log-losses.ts'
import type { LostRecords } from './lost-records.ts'
import type { PartitionDirectories } from './partition-directories.ts'
import type { PartitionMap } from './partition-map.ts'
import type { ReplicaResolver } from './replica-resolver.ts'

export interface LossSettlement {
  readonly environment: LogEnvironment
  readonly loaded: readonly LoadedDirectory[]
  readonly assignments: PartitionAssignments | undefined
  readonly logs: PartitionMap
  readonly replicas: ReplicaResolver
  readonly partitionDirectories: PartitionDirectories
  readonly lostRecords: LostRecords
}

/**
 * Records what the loaded logs have lost, and only then brings the manifests and checkpoints, which are the evidence,
 * in line with the logs. Returns the logs that end too early.
 */
export async function settleLosses(settlement: LossSettlement): Promise<readonly LogLoss[]> {
  const { assignments, environment, loaded, logs, lostRecords, replicas } = settlement
  for (const { state } of loaded) await runOrFailDirectory(state, () => lostRecords.load(state))
  const assigned = [...(assignments?.all() ?? [])]
  const found = findLosses(loaded, logs, assigned, replicas)
  const partitions = loaded.flatMap((directory) => directory.partitions)
  const unlisted = new Map(partitions.map(({ log }) => [log, unlistedGapsOf(settlement, log)]))
  const losses = found.filter((loss) => record(settlement, loss))
  // A log directory that cannot record its losses goes offline with its evidence, which new records would erase.
  await lostRecords.save({ isRequired: true })
  const online = loaded.filter(({ state }) => !state.isOffline)
  logLosses(environment.logger, losses)
  const byLog = new Map(losses.map((loss) => [loss.log, loss]))
  const settleLogs = async (some: readonly Log[]): Promise<void> => {
    await resetCleanerCheckpoints(online, new Set(some))
    for (const log of some) await settleLog(settlement, log, byLog.get(log), unlisted.get(log)!)
  }
  const current = [...logs.all(), ...replicas.withheldLogs()]
  await settleLogs(current)
  const futures = await replicas.settleUnchosen(partitions)
  await settleLogs(futures)
  const open = [...current, ...futures]
  for (const { checkpoints, state } of online) {
    const isStale = checkpoints.isForeign || found.length > 0
    await runOrFailDirectory(state, () =>
      settlement.partitionDirectories.refreshCheckpoints(state, checkpoints, open, isStale),
    )
  }
  const byName = new Map(assigned.map((it) => [partitionName(it.topic, it.partition), it]))
  const updates = lostRecords.partitions.map((name) =>
    lostRecords.update(name, (range) => {
      const replica = byName.get(name)
      if (replica === undefined) return undefined
      if (range.state !== 'repaired') return range
      return replica.isOnlyReplica ? undefined : { ...range, state: 'pending' }
    }),
  )
  await Promise.all(updates)
  return found.flatMap(({ shortened }) => shortened ?? [])
}

async function settleLog(
  settlement: LossSettlement,
  log: Log,
  loss: FoundLoss | undefined,
  unlisted: readonly OffsetRange[],
): Promise<void> {
  if (log.isOffline) return
  const { core } = log
  await runOrFailDirectory(core.identity.directory, () => examineGaps(settlement, log))
  if (log.isOffline) return
  const earlierGaps = [unlisted, core.gaps, core.undecided, core.damage.undecided ?? []].flat()
  if (loss === undefined && !core.damage.hasChanged && earlierGaps.length === 0) return
  await runOrFailDirectory(core.identity.directory, () => relist(log, loss, unlisted))
}

async function examineGaps({ assignments, lostRecords }: LossSettlement, log: Log): Promise<void> {
  const { core, name, partition, topic } = log
  const lost: OffsetRange[] = lostRecords.gapsOf(name)
  const isOnlyReplica = assignments?.byName(topic, partition)?.isOnlyReplica !== false
  if (core.config.isTiered) {
    const { gaps, hiding } = await findHidingGaps(core, lostRecords.unrepaired(name), isOnlyReplica)
    core.undecided = [...core.undecided, ...hiding]
    lost.push(...gaps, ...core.undecided.filter(hidesTransactions))
  }
  await trackGaps(core, lost, isOnlyReplica)
}

/** Returns the gaps that earlier starts found in a log that has since lost its manifest and `lost-markers`. */
function unlistedGapsOf({ lostRecords }: LossSettlement, log: Log): OffsetRange[] {
  if (log.core.damage.undecided !== undefined) return []
  return lostRecords
    .unrepaired(log.name)
    .filter(({ isGap }) => isGap)
    .map(({ from, to }) => ({ from, to: to === Infinity ? from + 1 : to }))
    .filter(({ to }) => to <= log.logEndOffset)
}

/** Adds a loss to the lost records. Returns false if `samsa log repair` has accepted all of it. */
function record({ lostRecords, replicas }: LossSettlement, loss: FoundLoss): boolean {
  const { directory, end, gaps, isOnlyReplica, log, name: partition } = loss
  // The replica is offline until its stray directory is renamed or removed, and that directory may have every record.
  if (log === undefined && replicas.isWithheld(partition)) return true
  const state = isOnlyReplica ? 'lost' : 'pending'
  const skipsEnd = skippedEndOf(loss).length > 0
  return [...gaps, ...(end === undefined ? [] : [end])]
    .map((range) =>
      lostRecords.add(directory, { ...range, partition, isGap: range !== end || skipsEnd, state }),
    )
    .includes(true)
}

/** Returns the lost end of a log if its offsets are not assigned again, because `samsa log repair` needs them for markers. */
function skippedEndOf({ end, isOnlyReplica, log }: FoundLoss): OffsetRange[] {
  const openCount = firstOffsetsOf(log?.core.producers.values() ?? []).length
  if (!isOnlyReplica || end === undefined || openCount === 0) return []
  const { from, to } = end
  return [{ from, to: Math.max(to === Infinity ? 0 : to, from + openCount) }]
}

/** Holds back the transactions whose markers may be lost, and writes a manifest that describes the log as it is. */
async function relist(
  log: Log,
  loss: FoundLoss | undefined,
  unlisted: readonly OffsetRange[],
): Promise<void> {
  const { core } = log
  const gaps = [...core.damage.gaps, ...(loss === undefined ? [] : skippedEndOf(loss))]
  const hasGaps = gaps.length + unlisted.length + (core.damage.undecided?.length ?? 0) > 0
  core.undecided = await findUndecidedGaps(core, gaps, unlisted)
  if (hasGaps || core.undecided.length > 0)
    await writeLostMarkers(core.environment.disk, log.path, core.undecided)
  core.isManifestStale = true
  try {
    await log.extendTo(offset(gaps.at(-1)?.to ?? 0))
    if (log.logEndOffset === 0) await discardManifest(core)
    else await log.flush('flush')
  } catch (error) {
    // On a full disk the old manifest stays, and the next start finds the same loss.
    if (!(error instanceof LogPostponedError)) throw error
  }
}
