/**
 * One run: read the cluster's state, copy the records up to it, and write the manifest. Nothing else makes a backup
 * visible, and no object that a manifest needs is ever replaced with other bytes, so a run can be killed at any point.
 */
import { formatCount, sleep } from '@samsa/base'
import { Admin } from '@samsa/client'
import { ErrorCode } from '@samsa/protocol'
import { errorCodeIn, BackupError, isDamage } from '../errors.ts'
import {
  checkpointKey,
  claimStore,
  describeStore,
  formatBackupId,
  listBackupIds,
  readCheckpoint,
  readManifest,
  requireSameCluster,
  writeManifest,
} from '../format/backup-store.ts'
import {
  formatSelection,
  type Gap,
  isCompacted,
  type Manifest,
  type Selection,
  type TopicBackup,
} from '../format/manifest.ts'
import { matchesAny } from '../name-patterns.ts'
import { StoredChains } from './chains.ts'
import { Copier } from './copier.ts'
import { compareTopics, describeDoubts, listNames, namePartitions, unreadable } from './gaps.ts'
import type { BackupOptions, BackupResult } from './options.ts'
import { PartitionCopy } from './partition-copy.ts'
import { readGroups } from './read-groups.ts'
import { awaitCommitMarkers, readEndOffsets, readStartOffsets } from './read-ranges.ts'
import { readSettings } from './read-settings.ts'
import { findHiddenTopics, isChosen, readTopics } from './read-topics.ts'
import { isPurgedAfterUse, SCHEMAS_TOPIC, type SourceTopic } from './topic-roles.ts'

/** Each pass copies only what was written during the one before, so the second is almost always the last. */
const PASSES_MAX = 8
const PASS_PAUSE_MS = 100
const KEEPS_CHANGING = `Records were deleted, compacted or truncated while they were copied, ${PASSES_MAX} times in a row. Raise the topic's retention or min.compaction.lag.ms, or the backup's --rate.`

interface Run {
  readonly options: BackupOptions
  readonly admin: Admin
  readonly chains: StoredChains
  readonly previous: Manifest | undefined
  readonly notes: Set<string>
}

interface Pass extends Pick<Manifest, 'groups' | 'partialTransactions'> {
  readonly timeMs: number
  readonly copies: readonly PartitionCopy[]
  readonly gaps: Gap[]
}

/** What cannot be read becomes a gap, and the rest is backed up. If this rejects, the next run continues the copy. */
export async function createBackup(options: BackupOptions): Promise<BackupResult> {
  const { signal } = options
  const admin = new Admin({ ...options.client, allowsTopicCreation: false })
  const close = (): void => admin.close()
  signal?.addEventListener('abort', close)
  try {
    return await runBackup(options, admin)
  } catch (error) {
    signal?.throwIfAborted()
    throw error
  } finally {
    signal?.removeEventListener('abort', close)
    close()
  }
}

async function runBackup(options: BackupOptions, admin: Admin): Promise<BackupResult> {
  const { store, client, lock, signal } = options
  const startedMs = client.clock.monotonicMs()
  const notes = new Set<string>()
  const { clusterId } = await admin.describeCluster()
  const ids = await listBackupIds(store)
  const newestId = ids.at(-1) ?? null
  const previous = await readNewestIntact(options, ids, notes)
  requireSameCluster(store, previous?.summary.clusterId ?? clusterId, clusterId)
  if (previous !== undefined) checkSelection(options, previous)
  await claimStore(store, clusterId)
  const chains = new StoredChains(
    options,
    newestId,
    previous,
    await readCheckpoint(store, newestId),
  )
  if (options.isFull) chains.clear()
  const brokenCount = await chains.dropBroken()
  if (brokenCount > 0)
    notes.add(
      `Earlier backups have lost objects, so this one copied ${formatCount(brokenCount, 'partition')} again. Check that no lifecycle rule deletes from the store, and run "samsa backup verify --all".`,
    )
  try {
    const run = { options, admin, chains, previous, notes }
    const pass = await copyCluster(run)
    const body = await describePass(run, pass)
    const summary = {
      id: chooseId(pass.timeMs, newestId),
      clusterId,
      timeMs: pass.timeMs,
      durationMs: Math.round(client.clock.monotonicMs() - startedMs),
      topicCount: body.topics.length,
      partitionCount: pass.copies.length,
      groupCount: body.groups.length,
      copiedBytes: chains.copiedBytes,
      gapCount: body.gaps.length,
    }
    // Another cluster may have taken over the address during a long run.
    requireSameCluster(store, clusterId, (await admin.describeCluster()).clusterId)
    signal?.throwIfAborted()
    await lock.confirm()
    await writeManifest(store, { summary, ...body })
    // The new manifest has outdated the checkpoint, so one that remains does no harm.
    if (chains.hasCheckpoint) await store.objects.delete([checkpointKey(store)]).catch(() => [])
    return {
      manifest: { summary, ...body },
      notes: [...notes, ...describeDoubts(summary.id, body.topics, body.partialTransactions)],
    }
  } catch (error) {
    await chains.saveCheckpoint().catch(() => undefined)
    throw error
  }
}

function selectionOf({ topics, excludedTopics, groups, skipped }: BackupOptions): Selection {
  const sort = <Text extends string>(texts: readonly Text[] = []): Text[] =>
    [...new Set(texts)].sort()
  return {
    topics: sort(topics),
    excludedTopics: sort(excludedTopics),
    groups: sort(groups),
    skipped: sort(skipped),
  }
}

async function readNewestIntact(
  { store }: BackupOptions,
  ids: readonly string[],
  notes: Set<string>,
): Promise<Manifest | undefined> {
  for (const id of ids.toReversed()) {
    try {
      return await readManifest(store, id)
    } catch (error) {
      if (!isDamage(error)) throw error
      notes.add(`${error.message} This backup does not need it.`)
    }
  }
  return undefined
}

/**
 * Pruning and restoring take the newest backup for the store's state, so a backup of other topics would displace the
 * real ones. Only `--exclude` ends a topic's backups.
 */
function checkSelection(options: BackupOptions, { selection, topics }: Manifest): void {
  const { topics: patterns = [], excludedTopics = [] } = options
  const wasWhole = selection.topics.length === 0
  const dropsTopic = topics.some(
    ({ name }) => !isChosen(options, name) && !matchesAny(excludedTopics, name),
  )
  if (wasWhole === (patterns.length === 0) && !dropsTopic) return
  const flags = wasWhole ? 'without --topic' : `with ${formatSelection(selection)}`
  throw new BackupError(
    'BACKUP_REFUSED',
    `The backups in ${describeStore(options.store)} were made ${flags}. Use the same flags, or another folder or prefix. To stop backing up a topic, add --exclude.`,
  )
}

function chooseId(timeMs: number, newestId: string | null): string {
  if (newestId === null || formatBackupId(timeMs) > newestId) return formatBackupId(timeMs)
  // Searches the next free second, which needs no parser for dates.
  let takenMs = timeMs
  for (let stepMs = 2 ** 42; stepMs >= 1; stepMs /= 2)
    if (formatBackupId(takenMs + stepMs) <= newestId) takenMs += stepMs
  return formatBackupId(takenMs + 1)
}

async function copyCluster(run: Run): Promise<Pass> {
  const { options, chains } = run
  const copier = new Copier(options, chains)
  try {
    for (let passes = 1; ; passes++) {
      const pass = await planPass(run)
      const { copies, timeMs } = pass
      await copier.copy(
        copies.toSorted((one, other) => rank(one.range.source) - rank(other.range.source)),
        timeMs,
      )
      const isDeleted = ({ range }: PartitionCopy): boolean =>
        errorCodeIn(range.failure) === ErrorCode.UNKNOWN_TOPIC_OR_PARTITION
      if (passes === PASSES_MAX || !copies.some((it) => it.isOutdated || isDeleted(it))) return pass
      await sleep(options.client.clock, passes * PASS_PAUSE_MS, options.signal)
    }
  } finally {
    await copier.close()
  }
}

/** The topics whose records disappear soonest are copied first. */
function rank(topic: SourceTopic): number {
  if (isPurgedAfterUse(topic.name)) return 0
  return isCompacted(topic) ? 1 : 2
}

/** The order matters: a group's offset is then neither below records that it still needed, nor above the end. */
async function planPass({ options, admin, chains, previous }: Run): Promise<Pass> {
  const { clock } = options.client
  const gaps: Gap[] = []
  const timeMs = Math.floor(clock.wallMs())
  const sources = await readTopics(admin, options, gaps)
  const starts = await readStartOffsets(admin, sources)
  const topics = new Set(sources.map(({ name }) => name))
  await awaitCommitMarkers(admin, clock)
  const groups = await readGroups({ admin, options, topics, known: previous?.groups ?? [] }, gaps)
  const { ranges, partialTransactions } = await readEndOffsets(admin, clock, starts)
  const copies = ranges.map((range) => new PartitionCopy(options, chains, range))
  return { timeMs, groups, partialTransactions, copies, gaps }
}

async function describePass(run: Run, pass: Pass): Promise<Omit<Manifest, 'summary'>> {
  const { options, admin, previous, notes } = run
  const { groups, partialTransactions, gaps } = pass
  const topics = [...Map.groupBy(pass.copies, ({ range }) => range.source)].map(
    ([source, copies]) => describeTopic(source, copies, gaps),
  )
  const settings = await readSettings(
    admin,
    options,
    groups.map(({ groupId }) => groupId),
    gaps,
  )
  const seen = new Set([...topics.map(({ name }) => name), ...gaps.flatMap((it) => it.topic ?? [])])
  const absent = (previous?.topics ?? []).map(({ name }) => name).filter((name) => !seen.has(name))
  const hidden = await findHiddenTopics(admin, options, settings.acls ?? [], absent)
  const isHidden = (name: string): boolean => hidden.some(({ topic }) => topic === name)
  const deleted = absent.filter((name) => isChosen(options, name) && !isHidden(name))
  if (deleted.length > 0)
    notes.add(
      `These topics were deleted, and their last backup is ${previous!.summary.id}: ${listNames(deleted)}.`,
    )
  const unmatched = (options.topics ?? []).filter(
    (pattern) => !isHidden(pattern) && !seen.values().some((name) => matchesAny([pattern], name)),
  )
  const advice =
    'Check the names with "samsa topic list". Only * is a wildcard, and internal topics are not backed up.'
  if (unmatched.length > 0 && seen.values().every((name) => name === SCHEMAS_TOPIC))
    throw new BackupError(
      'BACKUP_REFUSED',
      hidden[0]?.message ?? `No topic matches ${listNames(unmatched)}. ${advice}`,
    )
  const missing = unmatched.map((it) =>
    unreadable('topics', `${it}, which matches no topic`, advice, it),
  )
  const changes = previous === undefined ? [] : compareTopics(previous, topics)
  return {
    selection: selectionOf(options),
    topics,
    groups,
    ...settings,
    partialTransactions,
    gaps: [...gaps, ...hidden, ...missing, ...changes],
  }
}

function describeTopic(
  source: SourceTopic,
  copies: readonly PartitionCopy[],
  gaps: Gap[],
): TopicBackup {
  const { partitionCount: _, ...topic } = source
  const incomplete = copies.filter((copy) => copy.failure !== undefined || copy.isOutdated)
  if (incomplete.length > 0) {
    const where = namePartitions(
      topic.name,
      incomplete.map(({ range }) => range.partition),
    )
    const cause = incomplete[0]!.failure ?? KEEPS_CHANGING
    gaps.push(unreadable('topics', `records of ${where}`, cause, topic.name))
  }
  return { ...topic, partitions: copies.map((copy) => copy.toBackup()) }
}
