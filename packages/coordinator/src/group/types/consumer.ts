import { CONSUMER_PROTOCOL_TYPE } from '../classic/classic-group.ts'
import { ConsumerGroup } from '../consumer/consumer-group.ts'
import {
  ConsumerRecords,
  GROUP_EPOCH_KEY,
  isConsumerGroupKey,
  replayConsumerRecord,
} from '../consumer/records.ts'
import { validateMemberCommit } from '../modern/validate-offsets.ts'
import type { GroupType } from './group-type.ts'

export const consumerType: GroupType<ConsumerGroup> = {
  replay(store, key, value) {
    if (!isConsumerGroupKey(key)) return false
    const { groupId } = key.message
    const known = store.groups.get(groupId)
    if (value === null && key.type === GROUP_EPOCH_KEY) store.deleteIfType(groupId, 'consumer')
    else if (known?.type === 'consumer') replayConsumerRecord(known, key, value)
    else if (value !== null) {
      // After compaction, any of a group's records can be its first.
      const group = new ConsumerGroup(store.registry, groupId)
      store.groups.set(groupId, group)
      replayConsumerRecord(group, key, value)
    }
    return true
  },

  summarize: (_store, _groupId, group, committedEpoch) => ({
    groupState: group.stateAt(committedEpoch),
    protocolType: CONSUMER_PROTOCOL_TYPE,
  }),

  validateCommit: (_store, _groupId, group, commit) => validateMemberCommit(group, commit),

  isEmpty: (_store, _groupId, group) => group.members.size === 0,

  tombstones: ({ writer }, groupId, group) =>
    new ConsumerRecords(groupId, writer).groupTombstones(group),
}
