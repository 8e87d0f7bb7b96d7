/**
 * Finds the jobs that a group has yet to run. A job moves between a queue's topics by being written to the next one, and
 * only then marked as finished or moved in the last one. So the end offsets are read after the progress: a job that the
 * progress leaves out is then below the end offset of its next topic, and no job is missed.
 */
import { partitionName, partitionNameOf } from '@samsa/base'
import { ErrorCode } from '@samsa/protocol'
import { describeConfigs } from '../admin/configs.ts'
import { valueOf } from '../admin/outcome.ts'
import { listShareGroupOffsets, type ShareGroupOffset } from '../admin/share-group-offsets.ts'
import { withRetries } from '../cluster/retry.ts'
import { PROGRESS_PARTITION } from '../queue/delay-topic.ts'
import { nameQueueTopics } from '../queue/queue-topics.ts'
import type { OffsetRange, QueueReader } from './queue-reader.ts'
import type { QueueRef } from './types.ts'

export interface JobRange extends OffsetRange {
  /** How many records of the range are unfinished. */
  readonly count: number
}

/** A topic that does not exist has no ranges. */
export type Backlog = Readonly<
  Record<'main' | 'retry' | 'delayed' | 'backoff', readonly JobRange[]>
>

export function countJobs(...topics: readonly (readonly JobRange[])[]): number {
  return topics.flat().reduce((sum, { count }) => sum + count, 0)
}

export async function readBacklog(
  reader: QueueReader,
  { topic, groupId }: QueueRef,
): Promise<Backlog> {
  const { retry, delayed, backoff } = nameQueueTopics(topic, groupId)
  const names = [topic, retry, delayed, backoff]
  const before = await reader.listRanges(names)
  const [offsets, delayedPositions, backoffPositions] = await Promise.all([
    readGroupOffsets(reader, groupId, names),
    readPositions(reader, before.get(delayed)),
    readPositions(reader, before.get(backoff)),
  ])
  const after = await reader.listRanges(names)

  const offsetOf = (range: OffsetRange) =>
    offsets.get(partitionName(range.topic.name, range.partition))
  const listUnfinished = (name: string): readonly JobRange[] =>
    (after.get(name) ?? []).map((range) => {
      const offset = offsetOf(range)
      const unfinished = skipTo(range, offset?.startOffset ?? 0)
      const added = Math.max(0, range.end - (before.get(name)?.[range.partition]?.end ?? 0))
      return { ...unfinished, count: Math.min(unfinished.count, (offset?.lag ?? Infinity) + added) }
    })
  const listUnmoved = (name: string, positions: readonly number[]): readonly JobRange[] =>
    listLevels(after.get(name)).map((level) => skipTo(level, positions[level.partition] ?? 0))

  const main = listUnfinished(topic)
  const isNew = main.every((range) => offsetOf(range) === undefined)
  const skipsAll = isNew && countJobs(main) > 0 && (await startsAtLatest(reader, groupId))
  return {
    main: skipsAll ? main.map((range) => skipTo(range, range.end)) : main,
    retry: listUnfinished(retry),
    delayed: listUnmoved(delayed, delayedPositions),
    backoff: listUnmoved(backoff, backoffPositions),
  }
}

function skipTo(range: OffsetRange, offset: number): JobRange {
  const start = Math.min(Math.max(range.start, offset), range.end)
  return { ...range, start, count: range.end - start }
}

/** Workers and senders refuse a delay topic with too few partitions, so it has no jobs. */
function listLevels(ranges: readonly OffsetRange[] = []): readonly OffsetRange[] {
  return ranges.length > PROGRESS_PARTITION ? ranges.slice(0, PROGRESS_PARTITION) : []
}

async function readPositions(
  reader: QueueReader,
  ranges: readonly OffsetRange[] | undefined,
): Promise<readonly number[]> {
  const used = listLevels(ranges).find(({ start, end }) => start < end)
  return used === undefined ? [] : reader.readPositions(used.topic)
}

/** Returns the partitions in which the group has a start offset, by name. */
function readGroupOffsets(
  { cluster }: QueueReader,
  groupId: string,
  topics: readonly string[],
): Promise<ReadonlyMap<string, ShareGroupOffset>> {
  return withRetries(`the offsets of group ${groupId}`, cluster.settings, async () => {
    const outcome = (await listShareGroupOffsets(cluster, [groupId])).get(groupId)!
    const isMissing = !outcome.ok && outcome.failure.errorCode === ErrorCode.GROUP_ID_NOT_FOUND
    const offsets = isMissing ? [] : valueOf(outcome).filter(({ topic }) => topics.includes(topic))
    for (const { failure } of offsets) if (failure !== undefined) throw failure
    const started = offsets.filter(({ startOffset }) => startOffset !== null)
    return new Map(started.map((it) => [partitionNameOf(it), it]))
  })
}

/** A group's first worker starts at the oldest job, unless it can read a group config that says otherwise. */
async function startsAtLatest({ cluster }: QueueReader, groupId: string): Promise<boolean> {
  const keys = ['share.auto.offset.reset']
  const outcome = (await describeConfigs(cluster, [{ type: 'group', name: groupId, keys }]))[0]!
  if (!outcome.ok && outcome.failure.code === 'CLIENT_REFUSED') return false
  return valueOf(outcome).some(
    (it) => it.source === 'DYNAMIC_GROUP_CONFIG' && it.value === 'latest',
  )
}
