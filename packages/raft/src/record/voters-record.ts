import { assert, nodeId, type NodeId, type Offset, offset, type Uuid, ZERO_UUID } from '@samsa/base'
import {
  kRaftVersionRecord,
  leaderChangeMessage,
  type LeaderChangeMessage,
  type VotersRecord,
  votersRecord,
  votersRecordVoter,
} from '@samsa/protocol'
import type { Voter, VoterEndpoint, VotersChange, VoterSet } from '../core/index.ts'
import type { ControlRecord } from './control-record.ts'

/** Highest `kraft.version` that this release supports. */
export const KRAFT_VERSION_MAX = 1

/** Converts a VotersRecord to a voter set (KIP-853). */

export function votersOf({ voters }: VotersRecord): VoterSet {
  return voters
    .map((voter): Voter => ({
      id: nodeId(voter.voterId),
      directoryId: voter.voterDirectoryId,
      endpoints: voter.endpoints.map(({ host, name, port }) => ({ name, host, port })),
      kraftVersionMin: voter.kRaftVersionFeature.minSupportedVersion,
      kraftVersionMax: voter.kRaftVersionFeature.maxSupportedVersion,
    }))
    .sort((a, b) => a.id - b.id)
}

export function votersRecordOf(voters: VoterSet): VotersRecord {
  return votersRecord({
    voters: voters.map((voter) =>
      votersRecordVoter({
        voterId: voter.id,
        voterDirectoryId: voter.directoryId,
        endpoints: voter.endpoints.map((endpoint) => ({ ...endpoint, unknownTaggedFields: null })),
        kRaftVersionFeature: {
          minSupportedVersion: voter.kraftVersionMin,
          maxSupportedVersion: voter.kraftVersionMax,
          unknownTaggedFields: null,
        },
      }),
    ),
  })
}

/** Builds the initial voters record of a new quorum (`kafka-storage format`). */
export function firstVoters(
  voters: readonly Pick<Voter, 'directoryId' | 'endpoints' | 'id'>[],
): VotersRecord {
  assert(
    voters.every(({ endpoints }) => endpoints.length > 0),
    'every voter must have at least one endpoint',
  )
  return votersRecordOf(
    voters.map((voter) => ({ ...voter, kraftVersionMin: 0, kraftVersionMax: KRAFT_VERSION_MAX })),
  )
}

/** Builds the voters record of a single-node quorum. */
export function standaloneVoters(
  self: NodeId,
  directoryId: Uuid,
  endpoints: readonly VoterEndpoint[],
): VotersRecord {
  return firstVoters([{ id: self, directoryId, endpoints }])
}

/** Builds the voters record, preceded by a `kraft.version` record if a version is given. */
export function votersRecords(voters: VoterSet, kraftVersion: number | null): ControlRecord[] {
  const record: ControlRecord = { kind: 'voters', message: votersRecordOf(voters) }
  if (kraftVersion === null) return [record]
  const message = kRaftVersionRecord({ kRaftVersion: kraftVersion })
  return [{ kind: 'kraftVersion', message }, record]
}

export function leaderChangeRecord(
  leaderId: NodeId,
  voterIds: readonly NodeId[],
  grantingIds: readonly NodeId[],
): ControlRecord {
  const named = (ids: readonly NodeId[]): LeaderChangeMessage['voters'] =>
    ids.map((voterId) => ({ voterId, voterDirectoryId: ZERO_UUID, unknownTaggedFields: null }))
  const voters = { voters: named(voterIds), grantingVoters: named(grantingIds) }
  return { kind: 'leaderChange', message: leaderChangeMessage({ leaderId, ...voters }) }
}

/** Extracts the voter set changes from control records that start at `baseOffset`. */
export function votersChangesIn(
  records: readonly ControlRecord[],
  baseOffset: Offset,
): readonly VotersChange[] {
  return records.flatMap((record, index): VotersChange[] => {
    const at = offset(baseOffset + index)
    if (record.kind === 'voters') {
      return [{ offset: at, voters: votersOf(record.message), kraftVersion: null }]
    }
    if (record.kind !== 'kraftVersion') return []
    return [{ offset: at, voters: null, kraftVersion: record.message.kRaftVersion }]
  })
}
