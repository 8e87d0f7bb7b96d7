/** Replays the offset commits of `__consumer_offsets`, and compares groups' offsets. */
import type { TopicPartition } from '@samsa/base'
import {
  type BatchTools,
  type BatchView,
  groupRecords,
  type OffsetCommitKey,
  type OffsetCommitValue,
  openRecords,
} from '@samsa/protocol'
import type { GroupBackup, GroupOffset } from '../format/manifest.ts'

/** Types 0 and 1 are offset commits. The other records describe groups and their members. */
const COMMIT_TYPE_MAX = 1

export interface OffsetCommit extends TopicPartition {
  readonly groupId: string
  /** Null if the offset was deleted. */
  readonly value: GroupOffset | null
  /** The record's own offset. Of two commits the later record wins, even if its transaction ends first. */
  readonly recordOffset: number
}

export interface ReplayedCommit extends OffsetCommit {
  /** The time of its transaction's marker; undefined for a commit outside of transactions. */
  readonly markerMs: number | undefined
}

export function decodeCommits(batch: BatchView, { compression }: BatchTools): OffsetCommit[] {
  const commits: OffsetCommit[] = []
  const cursor = openRecords(batch, compression)
  while (cursor.next()) {
    const key = cursor.key && groupRecords.decodeKey(cursor.key)
    if (key === null || key.type > COMMIT_TYPE_MAX) continue
    const { group: groupId, topic, partition } = key.message as OffsetCommitKey
    const stored = cursor.value && groupRecords.decodeValue(key.type, cursor.value)
    const message = stored?.message as OffsetCommitValue | undefined
    const value = message && toGroupOffset(partition, Number(message.offset), message.metadata)
    commits.push({ groupId, topic, partition, value: value ?? null, recordOffset: cursor.offset })
  }
  return commits
}

export const toGroupOffset = (partition: number, offset: number, metadata: string): GroupOffset =>
  metadata === '' ? [partition, offset] : [partition, offset, metadata]

const keyOf = ({ topic, partition, groupId }: OffsetCommit): string =>
  `${topic} ${partition} ${groupId}`

export class ReplayedOffsets {
  readonly #commits = new Map<string, ReplayedCommit>()
  readonly #groupsByProducer = new Map<number, Set<string>>()

  get commits(): ReplayedCommit[] {
    return [...this.#commits.values()]
  }

  /** The groups that commit in transactions, whether or not one of those is replayed. */
  get transactionalGroups(): ReadonlySet<string> {
    return new Set(this.groupsOf(this.#groupsByProducer.keys()))
  }

  replay(commits: readonly OffsetCommit[], markerMs?: number): void {
    for (const commit of commits) {
      const key = keyOf(commit)
      if (commit.recordOffset > (this.#commits.get(key)?.recordOffset ?? -1))
        this.#commits.set(key, { ...commit, markerMs })
    }
  }

  /**
   * Replays commits outside of transactions only if they replace a transaction's, as a reset or a topic's deletion does.
   * Nothing ties the others to their output, so those groups are safer at their earlier offsets.
   */
  replace(commits: readonly OffsetCommit[]): void {
    this.replay(commits.filter((commit) => this.#commits.has(keyOf(commit))))
  }

  addProducer(producerId: number, commits: readonly OffsetCommit[]): void {
    const groups = this.#groupsByProducer.get(producerId) ?? new Set()
    for (const { groupId } of commits) groups.add(groupId)
    this.#groupsByProducer.set(producerId, groups)
  }

  /** Returns the groups whose offsets these producers commit in their transactions. */
  groupsOf(producerIds: Iterable<number>): string[] {
    return [...producerIds].flatMap((it) => [...(this.#groupsByProducer.get(it) ?? [])])
  }
}

/** Returns the consumer groups that have committed other offsets. */
export function findChangedGroups(
  before: readonly GroupBackup[],
  after: readonly GroupBackup[],
): string[] {
  const describe = ({ topics }: GroupBackup): string =>
    topics
      .flatMap(({ name, offsets }) => offsets.map((it) => `${name} ${it[0]} ${it[1]}`))
      .sort()
      .join()
  const earlier = new Map(before.map((group) => [group.groupId, describe(group)]))
  return after
    .filter((group) => group.type === 'consumer' && earlier.get(group.groupId) !== describe(group))
    .map(({ groupId }) => groupId)
}
