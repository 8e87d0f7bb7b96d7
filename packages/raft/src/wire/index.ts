import type * as core from '../core/index.ts'
import { apiVersionsWire } from './api-versions.ts'
import { beginQuorumEpochWire } from './begin-quorum-epoch.ts'
import { addRaftVoterWire, removeRaftVoterWire } from './change-voters.ts'
import { endQuorumEpochWire } from './end-quorum-epoch.ts'
import { fetchSnapshotWire } from './fetch-snapshot.ts'
import { fetchWire } from './fetch.ts'
import { updateRaftVoterWire } from './update-raft-voter.ts'
import { voteWire } from './vote.ts'
import type { OutboundApi } from './wire-api.ts'

export type { DecodedRequest, WireApi, WireContext } from './wire-api.ts'
export {
  addRaftVoterWire,
  apiVersionsWire,
  beginQuorumEpochWire,
  endQuorumEpochWire,
  fetchSnapshotWire,
  fetchWire,
  removeRaftVoterWire,
  updateRaftVoterWire,
  voteWire,
}

/** The client side of any Raft API, without its specific message types, so that all APIs fit in one lookup table. */
export type AnyOutboundApi = OutboundApi<core.RaftRequest, core.RaftResponse, unknown, unknown>

/** All APIs that a replica sends to other replicas. */
export const outboundApis: Readonly<Record<core.RaftRequest['api'], AnyOutboundApi>> = {
  AddRaftVoter: addRaftVoterWire,
  ApiVersions: apiVersionsWire,
  BeginQuorumEpoch: beginQuorumEpochWire,
  EndQuorumEpoch: endQuorumEpochWire,
  Fetch: fetchWire,
  FetchSnapshot: fetchSnapshotWire,
  RemoveRaftVoter: removeRaftVoterWire,
  UpdateRaftVoter: updateRaftVoterWire,
  Vote: voteWire,
}
