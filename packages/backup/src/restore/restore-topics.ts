/** Runs a restore. The topics are opened last, so after any earlier failure the same restore can continue. */
import { forEachLimited } from '@samsa/base'
import { BatchRestorer } from '@samsa/client'
import { ErrorCode } from '@samsa/protocol'
import type { Configs } from '../format/manifest.ts'
import type { OffsetRange } from '../format/record-objects.ts'
import { START_OVER, TopicSentences } from './errors.ts'
import {
  readRanges,
  requireSameTopics,
  splitForRequests,
  untilKnown,
  valuesOf,
} from './existing-topics.ts'
import {
  checkGroups,
  commitGroups,
  findGroupsAhead,
  omitCommitted,
  requireGroups,
} from './group-offsets.ts'
import type {
  GroupToRestore,
  PartitionToRestore,
  RestoreProgress,
  RestoreTargets,
  TargetCluster,
  TargetTopic,
} from './plan.ts'
import { buildOpening, earlyConfigsOf, lockTopics } from './topic-lock.ts'
import {
  createBuffers,
  PartitionWriter,
  type WriteBuffers,
  type WriteContext,
} from './write-partition.ts'

/** Each holds up to 14 MiB, unless single batches are larger. */
const PARALLEL_PARTITIONS = 4

export interface Restore extends TargetCluster {
  readonly targets: RestoreTargets
  readonly groups: readonly GroupToRestore[]
  /** How the command leaves out the groups, for error messages. */
  readonly skipGroupsFlag: string
  /** Whether to delete records that an earlier run restored, and that the source's retention has deleted since. */
  readonly mayRaiseStart?: boolean
  /** Whether an offset that a group has already committed takes precedence over the restored one. */
  readonly keepsCommittedOffsets?: boolean
  readonly onProgress?: ((progress: RestoreProgress) => void) | undefined
  /**
   * Runs after the records and offsets are written, and returns last changes to the topics' configs. If it fails, the
   * restore can still be continued.
   */
  readonly beforeOpening?: (() => Promise<ReadonlyMap<string, Configs> | void>) | undefined
}

type Plans = ReadonlyMap<string, readonly PartitionToRestore[]>

export async function restoreTopics(restore: Restore): Promise<{ readonly notes: string[] }> {
  const { admin, client, targets, mayRaiseStart = false } = restore
  const groups = restore.keepsCommittedOffsets
    ? await omitCommitted(admin, restore.groups)
    : restore.groups
  const topics = targets.topics.filter(({ state }) => state !== 'restored')
  const plans = new Map<string, readonly PartitionToRestore[]>()
  for (const { source } of topics) plans.set(source.name, await source.partitions())
  requireGroups(
    await checkGroups(admin, groups, plans),
    'Nothing was changed.',
    restore.skipGroupsFlag,
  )

  using restorer = new BatchRestorer(client)
  const totalOffsets = [...plans.values()]
    .flat()
    .reduce((sum, { startOffset, endOffset }) => sum + endOffset - startOffset, 0)
  let restoredOffsets = 0
  const onProgress = (addedOffsets: number, isWaiting: boolean): void => {
    restoredOffsets += addedOffsets
    restore.onProgress?.({ restoredOffsets, totalOffsets, isWaiting })
  }
  const { waitsForUploads } = targets
  await writeTopics(
    { admin, client, restorer, waitsForUploads, mayRaiseStart, onProgress },
    topics,
    plans,
  )

  const failures = await commitGroups(admin, groups, plans)
  requireGroups(
    failures,
    "The records are restored, but not these groups' offsets.",
    restore.skipGroupsFlag,
  )
  const notes = await findGroupsAhead(admin, plans)
  const changes = await restore.beforeOpening?.()
  const final = topics.map((it) => ({
    ...it,
    configs: { ...it.configs, ...changes?.get(it.source.name) },
  }))
  for (const some of splitForRequests(final))
    valuesOf(await admin.alterConfigs(some.map(buildOpening)))
  return { notes }
}

async function writeTopics(
  context: WriteContext,
  topics: readonly TargetTopic[],
  plans: Plans,
): Promise<void> {
  const { admin, client, restorer } = context
  const topicBytesMax = topics.reduce((most, { source }) => Math.max(most, source.sizeBytes), 0)
  const idle: WriteBuffers[] = []
  const forEach = (
    writers: readonly PartitionWriter[],
    work: (writer: PartitionWriter, buffers: WriteBuffers) => Promise<void>,
  ): Promise<void> =>
    forEachLimited(writers, PARALLEL_PARTITIONS, async (writer) => {
      const buffers = idle.pop() ?? createBuffers(client.tools, topicBytesMax)
      await work(writer, buffers)
      idle.push(buffers)
    })

  const prepared: PartitionWriter[][] = []
  for (const some of splitForRequests(topics)) {
    const locked = await lockTopics(context, some)
    await untilKnown(context, () => restorer.loadTopics([...locked.keys()]))
    const logOf = ({ target }: PartitionWriter): OffsetRange =>
      locked.get(target.topic)!.logs[target.partition]!
    const writers = [...locked].flatMap(([topic, { topicId }]) =>
      plans
        .get(topic)!
        .map(
          (plan, partition) => new PartitionWriter(context, { topic, topicId, partition }, plan),
        ),
    )
    await forEach(writers, (writer, buffers) => writer.verify(buffers, logOf(writer)))
    // This leaves out the lock: another process may have finished the restore, and the topic must then stay open.
    const changes = some.map(
      (topic) => ({ type: 'topic', name: topic.source.name, set: earlyConfigsOf(topic) }) as const,
    )
    valuesOf(await admin.alterConfigs(changes))
    const late = writers.filter((writer) => writer.plan.startOffset > logOf(writer).startOffset)
    await forEach(late, (writer, buffers) => writer.skipToStart(buffers))
    if (late.length > 0) await setStartOffsets(context, late)
    prepared.push(writers)
  }
  await forEach(prepared.flat(), (writer, buffers) => writer.write(buffers))
  for (const writers of prepared) await untilKnown(context, () => requireComplete(context, writers))
}

function setStartOffsets(
  cluster: TargetCluster,
  writers: readonly PartitionWriter[],
): Promise<void> {
  const starts = writers.map(({ target, plan }) => ({ ...target, beforeOffset: plan.startOffset }))
  const attempt = async (): Promise<void> => {
    await requireSameTopics(cluster.admin, starts)
    valuesOf(await cluster.admin.deleteRecords(starts))
  }
  // A leader refuses this while it takes the topic for a compacted one.
  return untilKnown(cluster, attempt, ErrorCode.POLICY_VIOLATION)
}

/** Any admin client can remove the lock, and retention then deletes old records at once. */
async function requireComplete(
  { admin }: TargetCluster,
  writers: readonly PartitionWriter[],
): Promise<void> {
  const targets = writers.map(({ target }) => target)
  await requireSameTopics(admin, targets)
  const logs = valuesOf(await readRanges(admin, targets))
  const losses = new TopicSentences()
  for (const [index, { target, plan }] of writers.entries()) {
    const { startOffset, endOffset } = logs[index]!
    if (startOffset > plan.startOffset) losses.add(target.topic, DELETED)
    else if (endOffset < plan.endOffset) losses.add(target.topic, TRUNCATED)
  }
  losses.throwIfAny()
}

const DELETED = `Restored records were deleted during the restore. Stop any tool that reverts topic configs. ${START_OVER}`
const TRUNCATED = 'The brokers have lost restored records. Run the restore again.'
