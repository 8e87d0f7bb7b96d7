import { validateMemberCommit } from '../modern/validate-offsets.ts'
import {
  isStreamsGroupKey,
  replayStreamsRecord,
  STREAMS_GROUP_KEY,
  StreamsRecords,
} from '../streams/records.ts'
import { StreamsGroup } from '../streams/streams-group.ts'
import type { GroupType } from './group-type.ts'

export const streamsType: GroupType<StreamsGroup> = {
  replay(store, key, value) {
    if (!isStreamsGroupKey(key)) return false
    const { groupId } = key.message
    const known = store.groups.get(groupId)
    if (value === null && key.type === STREAMS_GROUP_KEY) store.deleteIfType(groupId, 'streams')
    else if (known?.type === 'streams') replayStreamsRecord(known, key, value)
    else if (value !== null) {
      // After compaction, any of a group's records can be its first, and its offsets can precede them all.
      const group = new StreamsGroup(store.registry, groupId)
      store.groups.set(groupId, group)
      replayStreamsRecord(group, key, value)
    }
    return true
  },

  summarize: (_store, _groupId, group, committedEpoch) => ({
    groupState: group.stateAt(committedEpoch),
    protocolType: 'streams',
  }),

  validateCommit: (_store, _groupId, group, commit) => validateMemberCommit(group, commit),

  isEmpty: (_store, _groupId, group) => group.members.size === 0,

  tombstones: ({ writer }, groupId, group) =>
    new StreamsRecords(groupId, writer).groupTombstones(group),
}
