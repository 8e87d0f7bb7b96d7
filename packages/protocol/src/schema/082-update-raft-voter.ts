import { defineApi, int16, int32, string, struct, structs, uint16, uuid } from '../dsl/index.ts'
import type { ApiSchema } from '../dsl/index.ts'

/** Sent by a voter to report its endpoints and supported kraft.version range to the KRaft leader (KIP-853). */
export const updateRaftVoter: ApiSchema = defineApi({
  key: 82,
  name: 'UpdateRaftVoter',
  versions: '0',
  flexible: '0+',
  listeners: ['controller'],
  request: {
    clusterId: string({
      about: 'Expected cluster id; other clusters reject the request. Null skips the check.',
      nullable: '0+',
    }),
    currentLeaderEpoch: int32({ about: 'Leader epoch the voter knows.' }),
    voterId: int32({ about: 'Node id of the voter.' }),
    voterDirectoryId: uuid({ about: "Directory id of the voter's metadata log." }),
    listeners: structs(
      { about: 'Listeners of the node.' },
      {
        name: string({ about: 'Name of the listener.' }),
        host: string({ about: 'Host to connect to.' }),
        port: uint16({ about: 'Port to connect to.' }),
      },
    ),
    kRaftVersionFeature: struct(
      { about: 'Range of kraft.version that the voter supports.' },
      {
        minSupportedVersion: int16({ about: 'Lowest supported level.' }),
        maxSupportedVersion: int16({ about: 'Highest supported level.' }),
      },
    ),
  },
  response: {
    throttleTimeMs: int32({
      about: 'How long the client should pause because it exceeded a quota, in ms.',
    }),
    errorCode: int16({ about: 'NONE when the request succeeded.' }),
    currentLeader: struct(
      { about: 'The current leader of the quorum.', tag: 0 },
      {
        leaderId: int32({ about: 'Node id of the leader; -1 when unknown.', default: -1 }),
        leaderEpoch: int32({ about: 'Epoch of the leader; -1 when unknown.', default: -1 }),
        host: string({ about: 'Host of the leader.' }),
        port: int32({ about: 'Port of the leader.' }),
      },
    ),
  },
})
