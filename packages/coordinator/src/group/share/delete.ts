/** Deletes share state. A deletion that fails leaves its topics in `deleting`, so that it can be repeated. */
import type { Uuid } from '@samsa/base'
import type { TopicImage } from '@samsa/metadata'
import {
  type DeleteShareGroupOffsetsRequest,
  type DeleteShareGroupOffsetsResponseTopic,
  deleteShareGroupOffsetsResponseTopic,
  ErrorCode,
} from '@samsa/protocol'
import type { CoordinatorRecord } from '../../runtime/operation.ts'
import { Rejection } from '../modern/rejection.ts'
import type { GroupShard } from '../shard/group-shard.ts'
import { findFailure } from './initialize.ts'
import { ShareRecords } from './records.ts'
import { commitDraft } from './share-draft.ts'
import type { ShareGroup } from './share-group.ts'
import type { ShareStateResult } from './share-state-admin.ts'
import { keepTopics, listStateTopics, markDeleting } from './state-partitions.ts'

/** Deletes an empty share group after its state. Returns the error code. */
export async function deleteShareGroup(shard: GroupShard, groupId: string): Promise<number> {
  const topics = await commitDraft(shard, groupId, 'startShareGroupDeletion', (draft) => {
    const rejection = draft.checkEmpty(false)
    if (rejection !== undefined) return rejection
    const { image } = shard.environment
    const known = [...listStateTopics(draft.group.statePartitions.get())].flatMap(
      (topicId) => image.topics.byId(topicId) ?? [],
    )
    if (known.length > 0) draft.changeStatePartitions((state) => markDeleting(state, known))
    return known
  })
  if (topics instanceof Rejection) return topics.errorCode
  const failures = await Promise.all(topics.map((topic) => deleteTopicState(shard, groupId, topic)))
  const failure =
    failures.find((each) => each !== undefined) ??
    (await commitDraft<undefined>(shard, groupId, 'deleteShareGroup', (draft) => {
      // A member that has joined meanwhile keeps the group, whose state is then initialized again.
      const rejection = draft.checkEmpty(false)
      if (rejection === undefined) draft.add(shard.groupTombstones(groupId))
      return rejection
    }))
  return failure?.errorCode ?? ErrorCode.NONE
}

/** Deletes an empty share group's state of whole topics. */
export async function deleteShareOffsets(
  shard: GroupShard,
  { groupId, topics }: DeleteShareGroupOffsetsRequest,
): Promise<DeleteShareGroupOffsetsResponseTopic[] | Rejection> {
  const skipped: DeleteShareGroupOffsetsResponseTopic[] = []
  const found = await commitDraft(shard, groupId, 'startShareOffsetsDeletion', (draft) => {
    const rejection = draft.checkEmpty(false)
    if (rejection !== undefined) return rejection
    const { initialized, deleting } = draft.group.statePartitions.get()
    const known: TopicImage[] = []
    for (const topicName of new Set(topics.map((topic) => topic.topicName))) {
      const topic = shard.environment.image.topics.byName(topicName)
      if (topic !== undefined && (initialized.has(topic.id) || deleting.has(topic.id)))
        known.push(topic)
      else {
        const errorMessage =
          topic === undefined ? null : 'There is no offset information to delete.'
        const errorCode = ErrorCode.UNKNOWN_TOPIC_OR_PARTITION
        skipped.push(deleteShareGroupOffsetsResponseTopic({ topicName, errorCode, errorMessage }))
      }
    }
    if (known.length > 0) draft.changeStatePartitions((state) => markDeleting(state, known))
    return known
  })
  if (found instanceof Rejection) return found
  const results = await Promise.all(
    found.map(async (topic) => {
      const failure = await deleteTopicState(shard, groupId, topic)
      return deleteShareGroupOffsetsResponseTopic({
        topicName: topic.name,
        topicId: topic.id,
        errorCode: failure?.errorCode ?? ErrorCode.NONE,
        errorMessage: failure?.message ?? null,
      })
    }),
  )
  const deleted = new Set(
    results.flatMap(({ topicId, errorCode }) => (errorCode === ErrorCode.NONE ? topicId : [])),
  )
  const failure = await commitDraft<undefined>(
    shard,
    groupId,
    'finishShareOffsetsDeletion',
    (draft) => {
      const rejection = draft.checkType(false)
      if (rejection === undefined && deleted.size > 0)
        draft.changeStatePartitions((state) =>
          keepTopics(state, (topicId) => !deleted.has(topicId)),
        )
      return rejection
    },
  )
  return failure ?? [...results, ...skipped]
}

/** Covers all partitions of the topic, because `deleting` does not list them. Deleting missing state succeeds. */
async function deleteTopicState(
  shard: GroupShard,
  groupId: string,
  { id, name, partitions }: TopicImage,
): Promise<Rejection | undefined> {
  // A share coordinator that does not know the partition has no state for it either.
  const ignoreUnknown = (result: ShareStateResult): ShareStateResult =>
    result.errorCode === ErrorCode.UNKNOWN_TOPIC_OR_PARTITION
      ? { errorCode: ErrorCode.NONE, errorMessage: null }
      : result
  const failure = await findFailure(
    partitions.map((_, partition) =>
      shard.shareState.deleteState({ groupId, topicId: id, partition }, shard).map(ignoreUnknown),
    ),
  )
  if (failure === undefined) {
    const message = "deleted a share group's offsets, and with them its list of unfinished records"
    shard.logger.log('info', message, { group: groupId, topic: name })
  }
  return failure
}

/** Returns the record that removes deleted topics from a share group's state partitions, if it has any of them. */
export function forgetShareTopics(
  { logger, writer }: GroupShard,
  group: ShareGroup,
  topicIds: ReadonlySet<Uuid>,
): CoordinatorRecord[] {
  const state = group.statePartitions.get()
  if (
    !listStateTopics(state)
      .values()
      .some((topicId) => topicIds.has(topicId))
  )
    return []
  const topics = [...state.initialized].flatMap(([id, { name }]) => (topicIds.has(id) ? name : []))
  if (topics.length > 0) {
    const message =
      'topics of a share group were deleted, with any records that it had not finished'
    logger.log('info', message, { group: group.groupId, topics: topics.join(', ') })
  }
  const rest = keepTopics(state, (topicId) => !topicIds.has(topicId))
  return [new ShareRecords(group.groupId, writer).statePartitions(rest)]
}
