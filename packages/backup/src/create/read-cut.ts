/** Reads the topics, their ranges and the groups' offsets as of one moment, and tries again if they may not match. */
import { partitionNameOf, sleep, type Uuid } from '@samsa/base'
import { type Admin, OPERATION_MS_DEFAULT, type TopicDescription } from '@samsa/client'
import { CONSUMER_OFFSETS } from '@samsa/protocol'
import { findChangedGroups, type OffsetCommit } from '../cut/group-offsets.ts'
import { type Gap, type GroupBackup, type Manifest, type TopicRole } from '../format/manifest.ts'
import { matchesAny } from '../name-patterns.ts'
import type { BackupOptions } from './options.ts'
import { type BatchQuery, readBatches } from './read-batches.ts'
import { readGroups } from './read-groups.ts'
import { type PartitionRange, type RangeReaders, readRanges } from './read-ranges.ts'
import { isChosen, orAll, readTopics } from './read-topics.ts'
import {
  detectRole,
  findRepartitionTopics,
  SCHEMAS_TOPIC,
  showsRole,
  type SourceTopic,
} from './topic-roles.ts'

/** How long to look for a cut without doubts. */
const SEARCH_MS_MAX = 1500
const SEARCH_PAUSE_MS = 7
const ATTEMPTS_MIN = 3
const SAMPLE_BYTES_MAX = 4096

export interface Cut extends Pick<Manifest, 'groups' | 'partialTransactions'> {
  readonly timeMs: number
  readonly ranges: readonly PartitionRange[]
  readonly inexactGroups: readonly string[]
  readonly gaps: Gap[]
}

interface Attempt extends Cut {
  /** The cut is wrong, and not only in doubt: partitions were added, have failed, or have shown a role. */
  readonly isOutdated: boolean
  readonly isStalled: boolean
}

export class CutReader {
  readonly #readers: RangeReaders
  readonly #options: BackupOptions
  readonly #previous: Manifest | undefined
  readonly #roles = new Map<Uuid, TopicRole>()

  constructor(readers: RangeReaders, options: BackupOptions, previous: Manifest | undefined) {
    this.#readers = readers
    this.#options = options
    this.#previous = previous
    for (const { topicId, role } of previous?.topics ?? []) if (role) this.#roles.set(topicId, role)
  }

  async read(): Promise<Cut> {
    const { clock, operationMsMax = OPERATION_MS_DEFAULT } = this.#options.client
    const startedMs = clock.monotonicMs()
    const countDoubts = (it: Attempt): number =>
      it.isOutdated ? Infinity : it.partialTransactions.length + it.inexactGroups.length
    let best = await this.#attempt()
    for (let attempts = 1; countDoubts(best) > 0; attempts++) {
      const searchMsMax = best.isOutdated ? operationMsMax : SEARCH_MS_MAX
      const isLate = clock.monotonicMs() - startedMs > searchMsMax
      if (isLate && (attempts >= ATTEMPTS_MIN || best.isStalled)) break
      await sleep(clock, SEARCH_PAUSE_MS * attempts, this.#options.signal)
      this.#options.signal?.throwIfAborted()
      const next = await this.#attempt()
      if (countDoubts(next) <= countDoubts(best)) best = next
    }
    return best
  }

  async #attempt(): Promise<Attempt> {
    const [options, { admin, clock }] = [this.#options, this.#readers]
    const gaps: Gap[] = []
    const timeMs = Math.floor(clock.wallMs())
    const listed = await this.#listTopics()
    const sources = (await readTopics(admin, options, gaps)).map((it) => this.#addRole(it))
    const topics = new Set(sources.map(({ name }) => name))
    const query = { admin, options, topics, known: this.#previous?.groups ?? [] }
    let fetched: GroupBackup[] = []
    const { ranges, commits, ...found } = await readRanges(
      this.#readers,
      [...sources, ...listed.filter(({ name }) => name === CONSUMER_OFFSETS).map(toOffsetsSource)],
      async () => void (fetched = await readGroups(query, gaps)),
    )
    const hasGrown = await hasNewRecords(admin, listed, await this.#listTopics())
    const isWanted = (groupId: string): boolean => matchesAny(orAll(options.groups), groupId)
    const groups = addCommits(
      fetched,
      commits.filter((it) => topics.has(it.topic) && isWanted(it.groupId)),
    )

    const offsetsRanges = ranges.filter(({ topic }) => topic === CONSUMER_OFFSETS)
    const hasCommits = offsetsRanges.length > 0 && offsetsRanges.every((it) => !it.failure)
    const inexact = new Set(found.inexactGroups.filter(isWanted))
    if (found.hasCommitted && !hasCommits)
      for (const groupId of findChangedGroups(fetched, await readGroups(query, [])))
        inexact.add(groupId)
    if (hasGrown) for (const { groupId } of groups) inexact.add(groupId)

    const hasNewRole = await this.#detectRoles(ranges)
    for (const { topicId } of await findRepartitionTopics(admin, sources))
      this.#roles.set(topicId, 'purged')
    const withRoles = new Map(sources.map((it) => [it, this.#addRole(it)]))
    return {
      ...found,
      timeMs,
      ranges: ranges.map((it) => ({ ...it, source: withRoles.get(it.source) ?? it.source })),
      groups,
      inexactGroups: [...inexact].sort(),
      gaps,
      isOutdated: found.isInterrupted || hasGrown || hasNewRole,
    }
  }

  async #listTopics(): Promise<TopicDescription[]> {
    const { skipped = [], excludedTopics = [] } = this.#options
    const readsCommits = !skipped.includes('groups') && !excludedTopics.includes(CONSUMER_OFFSETS)
    return (await this.#readers.admin.listTopics()).filter(({ name, isInternal }) =>
      name === CONSUMER_OFFSETS ? readsCommits : !isInternal && isChosen(this.#options, name),
    )
  }

  #addRole(topic: SourceTopic): SourceTopic {
    const { name, topicId } = topic
    const given = this.#options.roles?.findLast(({ pattern }) => matchesAny([pattern], name))
    const role = given?.role ?? (name === SCHEMAS_TOPIC ? 'schemas' : this.#roles.get(topicId))
    return role === undefined ? topic : { ...topic, role }
  }

  /** Reads one record of each topic whose role is unknown. Returns whether any is not ordinary. */
  async #detectRoles(ranges: readonly PartitionRange[]): Promise<boolean> {
    const { tools } = this.#readers
    const queries = new Map<SourceTopic, BatchQuery>()
    let hasNewRole = false
    for (const range of ranges) {
      const { source, partition, startOffset, endOffset } = range
      const isReadable = range.failure === undefined && startOffset < endOffset
      if (source.role !== undefined || !isReadable || !showsRole(source, partition)) continue
      queries.set(source, {
        range,
        // The last batch is on the broker's disk and usually in its cache. It can be a marker, which shows nothing.
        offset: Math.max(startOffset, endOffset - 2),
        bytesMax: SAMPLE_BYTES_MAX,
        onBatch: (batch) => {
          const role = detectRole(source, batch, tools)
          if (role !== undefined) this.#roles.set(source.topicId, role)
          hasNewRole ||= role !== undefined && role !== 'ordinary'
          return role === undefined
        },
      })
    }
    // The copy reports a partition that cannot be read, and the next run samples it again.
    await readBatches(this.#readers, [...queries.values()])
    return hasNewRole
  }
}

/** Only the commits since the previous backup are copied, so no tombstone is needed for an earlier one. */
const toOffsetsSource = ({ name, topicId, partitions }: TopicDescription): SourceTopic => ({
  name,
  topicId,
  role: 'ordinary',
  partitionCount: partitions.length,
  replicationFactor: 1,
  configs: { 'cleanup.policy': 'compact', 'delete.retention.ms': String(Number.MAX_SAFE_INTEGER) },
  inheritedConfigs: {},
})

/** Whether a partition that was created between the listings has records, which may be the output of any group. */
async function hasNewRecords(
  admin: Admin,
  before: readonly TopicDescription[],
  after: readonly TopicDescription[],
): Promise<boolean> {
  const counts = new Map(before.map(({ topicId, partitions }) => [topicId, partitions.length]))
  const added = after.flatMap(({ name: topic, topicId, partitions }) =>
    partitions
      .filter(({ partition }) => partition >= (counts.get(topicId) ?? 0))
      .map(({ partition }) => ({ topic, partition, at: 'latest' }) as const),
  )
  return (await admin.listOffsets(added)).some((it) => it.ok && it.value.offset > 0)
}

function addCommits(
  groups: readonly GroupBackup[],
  commits: readonly OffsetCommit[],
): GroupBackup[] {
  const byId = new Map(groups.map((group) => [group.groupId, group]))
  for (const [groupId, ofGroup] of Map.groupBy(commits, (it) => it.groupId)) {
    const stored = (byId.get(groupId)?.topics ?? []).flatMap(({ name: topic, offsets }) =>
      offsets.map((value) => ({ topic, partition: value[0], value })),
    )
    const latest = new Map([...stored, ...ofGroup].map((it) => [partitionNameOf(it), it]))
    const topics = [...Map.groupBy(latest.values(), (it) => it.topic)].map(([name, ofTopic]) => ({
      name,
      offsets: ofTopic.flatMap(({ value }) => (value === null ? [] : [value])),
    }))
    byId.set(groupId, { groupId, type: 'consumer', topics })
  }
  return [...byId.values()]
}
