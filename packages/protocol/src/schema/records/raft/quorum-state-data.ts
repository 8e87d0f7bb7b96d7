import { defineRecord, int32, int64, string, structs, uuid } from '../../../dsl/index.ts'
import type { StoredSchema } from '../../../dsl/index.ts'

/** Content of the quorum-state file: the election state that a voter must persist (KIP-595). */
export const quorumStateData: StoredSchema = defineRecord({
  origin: 'raft',
  name: 'QuorumStateData',
  versions: '0-1',
  flexible: '0+',
  fields: {
    clusterId: string({
      about: 'Expected cluster id; other clusters reject the request. Null skips the check.',
      until: 0,
    }),
    leaderId: int32({ about: 'Node id of the current leader; -1 when unknown.', default: -1 }),
    leaderEpoch: int32({ about: 'Current epoch; initially -1.', default: -1 }),
    votedId: int32({
      about: 'Candidate that this node voted for in the epoch; -1 when none.',
      default: -1,
    }),
    votedDirectoryId: uuid({
      about: 'Directory id of the candidate that this node voted for.',
      since: 1,
    }),
    appliedOffset: int64({ about: 'No longer used.', until: 0 }),
    currentVoters: structs(
      {
        about: 'Voters from the configuration; null when there are none.',
        until: 0,
        nullable: '0',
      },
      {
        voterId: int32({ about: 'Node id.' }),
      },
    ),
  },
})
