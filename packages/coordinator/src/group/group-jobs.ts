import { type Clock, type Logger, TimeSlice, type Uuid } from '@samsa/base'
import type { CoordinatorRecord } from '../runtime/operation.ts'
import { writeInSlices } from '../runtime/write-in-slices.ts'
import { isOtherTopic } from './group-records.ts'
import { expireGroup, forgetTopic } from './offsets/expiry.ts'
import type { DeletedTopicsCleaner, GroupShard } from './shard/group-shard.ts'
import { forgetShareTopics } from './share/delete.ts'

/** Each partition indexes the deleted topics. With more than this many, the partitions do so one after another. */
const AT_ONCE_TOPICS_MAX = 100

interface DeletedTopic {
  readonly name: string
  readonly id: Uuid
  /** The end of the coordinator's log when the topic was deleted. Later commits are for a new topic of that name. */
  readonly endOffset: number
}

/** The topics of one metadata change. All partitions share the array. */
interface Deletion extends Pick<DeletedTopic, 'endOffset'> {
  readonly topics: readonly Omit<DeletedTopic, 'endOffset'>[]
}

/** One step of the search for deleted topics: a group's offsets of one topic, or else its share state. */
interface SearchStep {
  readonly groupId: string
  readonly topic: string | undefined
}

/**
 * Runs long jobs over all groups of a `__consumer_offsets` partition, in time slices. Each group
 * is processed in the state it has at that moment. The records may span several batches.
 */
export class GroupJobs implements DeletedTopicsCleaner {
  readonly #clock: Clock
  readonly #logger: Logger
  /** Has an entry while a partition's groups are searched for deleted topics: the topics for the next search. */
  readonly #deleted = new WeakMap<GroupShard, Deletion[]>()

  constructor(clock: Clock, logger: Logger) {
    this.#clock = clock
    this.#logger = logger
  }

  /** Deletes offsets and groups whose retention has expired. */
  expire(shard: GroupShard, retentionMs: number): void {
    this.#run(shard, 'expireOffsets', shard.groups.keys(), (groupId, nowMs) =>
      expireGroup(shard, groupId, nowMs, retentionMs),
    )
  }

  /** Deletes the committed offsets of deleted topics, and removes those topics from share groups. */
  forgetTopics(
    shard: GroupShard,
    topics: readonly { readonly name: string; readonly id: Uuid }[],
  ): void {
    const deletion = { topics, endOffset: shard.registry.writingEpoch }
    const waiting = this.#deleted.get(shard)
    if (waiting !== undefined) return void waiting.push(deletion)
    this.#deleted.set(shard, [deletion])
    if (topics.length <= AT_ONCE_TOPICS_MAX) this.#forgetDeleted(shard)
    else new TimeSlice(this.#clock).onNext(() => this.#forgetDeleted(shard))
  }

  #forgetDeleted(shard: GroupShard): void {
    const deleted = this.#deleted
      .get(shard)!
      .flatMap(({ topics, endOffset }) =>
        topics.map(({ name, id }): DeletedTopic => ({ name, id, endOffset })),
      )
    if (deleted.length === 0) return void this.#deleted.delete(shard)
    this.#deleted.set(shard, [])
    const byName = Map.groupBy(deleted, ({ name }) => name)
    const topicIds = new Set(deleted.map(({ id }) => id))
    const visit = ({ groupId, topic }: SearchStep): CoordinatorRecord[] => {
      if (topic === undefined) {
        const shareGroup = shard.shareGroup(groupId)
        return shareGroup === undefined ? [] : forgetShareTopics(shard, shareGroup, topicIds)
      }
      return forgetTopic(shard, groupId, topic, ({ topicId, recordOffset }) =>
        byName
          .get(topic)!
          .every(
            ({ id, endOffset }) =>
              isOtherTopic(topicId, id) || (topicId !== id && recordOffset >= endOffset),
          ),
      )
    }
    this.#run(shard, 'forgetTopics', listSearchSteps(shard, byName), visit, () =>
      this.#forgetDeleted(shard),
    )
  }

  #run<Key>(
    { context }: GroupShard,
    name: string,
    keys: Iterator<Key>,
    visit: (key: Key, nowMs: number) => CoordinatorRecord[],
    onDone?: () => void,
  ): void {
    writeInSlices(this.#clock, context, {
      name,
      keys,
      visit,
      onDone: (records) => {
        const fields = { why: name, partition: context.partition, records }
        if (records > 0) this.#logger.log('debug', 'deleted committed offsets of groups', fields)
        onDone?.()
      },
    })
  }
}

/** Each topic is a step of its own, because one group can have offsets of thousands of deleted topics. */
function* listSearchSteps(
  { groups, offsets, transactions }: GroupShard,
  deleted: ReadonlyMap<string, unknown>,
): Generator<SearchStep> {
  for (const groupId of groups.keys()) {
    yield { groupId, topic: undefined }
    const topics = [...offsets.topicsOf(groupId), ...transactions.topicsOf(groupId)].filter(
      (topic) => deleted.has(topic),
    )
    if (topics.length > 0) for (const topic of new Set(topics)) yield { groupId, topic }
  }
}
