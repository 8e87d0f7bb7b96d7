/** Reads a cut of the cluster and copies the records up to it, again if the logs have changed meanwhile. */
import { sleep } from '@samsa/base'
import { type Admin, PartitionReader } from '@samsa/client'
import { CONSUMER_OFFSETS, ErrorCode } from '@samsa/protocol'
import { errorCodeIn } from '../errors.ts'
import {
  type Gap,
  isCompacted,
  type Manifest,
  type OffsetsBackup,
  type TopicBackup,
} from '../format/manifest.ts'
import type { StoredChains } from './chains.ts'
import { Copier } from './copier.ts'
import { isUnauthorized, namePartitions, unreadable } from './gaps.ts'
import type { BackupOptions } from './options.ts'
import { PartitionCopy } from './partition-copy.ts'
import { type Cut, CutReader } from './read-cut.ts'
import type { PartitionRange } from './read-ranges.ts'
import { isPurgedAfterUse, type SourceTopic } from './topic-roles.ts'

/** Each pass copies only what was written during the one before, so the second is almost always the last. */
const PASSES_MAX = 8
const PASS_PAUSE_MS = 100
const KEEPS_CHANGING = `Records were deleted, compacted or truncated while they were copied, ${PASSES_MAX} times in a row. Raise the topic's retention or min.compaction.lag.ms, or the backup's --rate.`

export interface Run {
  readonly options: BackupOptions
  readonly admin: Admin
  readonly chains: StoredChains
  readonly previous: Manifest | undefined
  readonly notes: Set<string>
}

/** The records and group offsets of a backup. */
export interface CopiedCluster extends Pick<
  Manifest,
  'topics' | 'groups' | 'partialTransactions' | 'inexactGroups' | 'offsetsTopic'
> {
  readonly timeMs: number
  readonly gaps: Gap[]
}

export async function copyCluster({
  options,
  admin,
  chains,
  previous,
}: Run): Promise<CopiedCluster> {
  const { clock, tools } = options.client
  const copier = new Copier(options, chains)
  const reader = new PartitionReader({ ...options.client, isolationLevel: 'read_uncommitted' })
  const cuts = new CutReader({ admin, reader, clock, tools }, options, previous)
  try {
    for (let passes = 1; ; passes++) {
      const cut = await cuts.read()
      const copies = cut.ranges.map(
        (range) => new PartitionCopy(options, chains, skipEarlierCommits(range, previous)),
      )
      await copier.copy(
        copies.toSorted((one, other) => rank(one.range.source) - rank(other.range.source)),
        cut.timeMs,
      )
      if (passes === PASSES_MAX || !copies.some(needsAnotherPass)) return describeCut(cut, copies)
      await sleep(clock, passes * PASS_PAUSE_MS, options.signal)
    }
  } finally {
    reader.close()
    await copier.close()
  }
}

function skipEarlierCommits(range: PartitionRange, previous: Manifest | undefined): PartitionRange {
  if (range.source.topicId !== previous?.offsetsTopic?.topicId) return range
  const { stableOffset = 0 } = previous.offsetsTopic.partitions[range.partition] ?? {}
  const startOffset = Math.max(range.startOffset, Math.min(stableOffset, range.stableOffset))
  return { ...range, startOffset }
}

/** The topics whose records disappear soonest are copied first. */
function rank(topic: SourceTopic): number {
  if (isPurgedAfterUse(topic)) return 0
  return isCompacted(topic) ? 1 : 2
}

const needsAnotherPass = ({ range, isOutdated }: PartitionCopy): boolean =>
  range.topic !== CONSUMER_OFFSETS &&
  (isOutdated || errorCodeIn(range.failure) === ErrorCode.UNKNOWN_TOPIC_OR_PARTITION)

const isIncomplete = (copy: PartitionCopy): boolean => copy.failure !== undefined || copy.isOutdated

function describeCut(cut: Cut, all: readonly PartitionCopy[]): CopiedCluster {
  const { timeMs, groups, partialTransactions, inexactGroups, gaps } = cut
  const topics: TopicBackup[] = []
  let offsetsTopic: OffsetsBackup | undefined
  for (const [source, copies] of Map.groupBy(all, ({ range }) => range.source)) {
    if (source.name !== CONSUMER_OFFSETS) topics.push(describeTopic(source, copies, gaps))
    // Only a restore to a time between two backups needs the commits, and its plan says if they are missing.
    else if (!copies.some(({ failure }) => isUnauthorized(failure)))
      offsetsTopic = { topicId: source.topicId, partitions: copies.map(describeCommits) }
  }
  return {
    timeMs,
    topics,
    groups,
    partialTransactions,
    inexactGroups,
    gaps,
    ...(offsetsTopic && { offsetsTopic }),
  }
}

const describeCommits = (copy: PartitionCopy): OffsetsBackup['partitions'][number] => ({
  ...copy.toBackup(),
  stableOffset: copy.range.stableOffset,
  ...(isIncomplete(copy) && { isIncomplete: true }),
})

function describeTopic(
  source: SourceTopic,
  copies: readonly PartitionCopy[],
  gaps: Gap[],
): TopicBackup {
  const { partitionCount: _, ...topic } = source
  const incomplete = copies.filter(isIncomplete)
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
