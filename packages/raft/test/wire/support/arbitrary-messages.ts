import { leaderEpoch, nodeId, offset, type Uuid, uuid, ZERO_UUID } from '@samsa/base'
import fc from 'fast-check'
import type {
  AddRaftVoterRequest,
  BeginQuorumEpochRequest,
  ChangeVotersResponse,
  EndQuorumEpochRequest,
  FetchRequest,
  FetchResponse,
  FetchSnapshotRequest,
  FetchSnapshotResponse,
  LeaderInfo,
  OffsetAndEpoch,
  RaftError,
  RaftRequest,
  RaftResponse,
  RemoveRaftVoterRequest,
  ReplicaKey,
  UpdateRaftVoterRequest,
  VoteRequest,
  VoterEndpoint,
} from '../../../src/core/index.ts'

const directoryId: fc.Arbitrary<Uuid> = fc.constantFrom(
  ZERO_UUID,
  uuid('LXhJPt2FVoAU9poXTy9PZw'),
  uuid('kqOKPINjT-yTfHZBQ4Vb9w'),
)
const int32 = fc.integer({ min: -1, max: 0x7fffffff })
const int64 = fc.maxSafeInteger().map((value) => Math.max(value, -1))
const epoch = int32.map(leaderEpoch)
const id = fc.integer({ min: 0, max: 0x7fffffff }).map(nodeId)
/** Generates a request's max-bytes field, small enough that the KRaft leader would not cap it. */
const bytesMax = fc.integer({ min: 0, max: 1_048_576 })

const key: fc.Arbitrary<ReplicaKey> = fc.record({ id, directoryId })
const point: fc.Arbitrary<OffsetAndEpoch> = fc.record({ offset: int64.map(offset), epoch })
/** Generates an optional log position. It is never negative, because the wire format uses −1 for "not set". */
const foundPoint = fc.option(
  fc.record({ offset: fc.nat().map(offset), epoch: fc.nat().map(leaderEpoch) }),
)
const endpoint: fc.Arbitrary<VoterEndpoint> = fc.record({
  name: fc.constantFrom('CONTROLLER', 'OTHER'),
  host: fc.constantFrom('localhost', '10.0.0.1', '::1'),
  port: fc.integer({ min: 1, max: 65_535 }),
})
const endpoints = fc.uniqueArray(endpoint, { maxLength: 2, selector: ({ name }) => name })

const vote: fc.Arbitrary<VoteRequest> = fc.record({
  api: fc.constant('Vote'),
  epoch,
  candidate: key,
  voter: fc.option(key),
  logEnd: point,
  isPreVote: fc.boolean(),
})

const beginQuorumEpoch: fc.Arbitrary<BeginQuorumEpochRequest> = fc.record({
  api: fc.constant('BeginQuorumEpoch'),
  epoch,
  leaderId: id,
  leaderEndpoints: endpoints,
  voter: fc.option(key),
})

const endQuorumEpoch: fc.Arbitrary<EndQuorumEpochRequest> = fc.record({
  api: fc.constant('EndQuorumEpoch'),
  epoch,
  leaderId: id,
  leaderEndpoints: endpoints,
  successors: fc.array(key, { maxLength: 4 }),
})

const fetch: fc.Arbitrary<FetchRequest> = fc.record({
  api: fc.constant('Fetch'),
  epoch,
  replica: fc.record({ id: int32.map(nodeId), directoryId }),
  logEnd: point,
  highWatermark: fc.oneof(int64, fc.constant(Infinity)),
  waitMsMax: int32,
  bytesMax,
})

const fetchSnapshot: fc.Arbitrary<FetchSnapshotRequest> = fc.record({
  api: fc.constant('FetchSnapshot'),
  epoch,
  replica: key,
  snapshot: point,
  position: int64,
  bytesMax,
})

const addRaftVoter: fc.Arbitrary<AddRaftVoterRequest> = fc.record({
  api: fc.constant('AddRaftVoter'),
  voter: key,
  endpoints,
  timeoutMs: int32,
  ackWhenCommitted: fc.boolean(),
})

const removeRaftVoter: fc.Arbitrary<RemoveRaftVoterRequest> = fc.record({
  api: fc.constant('RemoveRaftVoter'),
  voter: key,
})

const updateRaftVoter: fc.Arbitrary<UpdateRaftVoterRequest> = fc.record({
  api: fc.constant('UpdateRaftVoter'),
  epoch,
  voter: key,
  endpoints,
  kraftVersionMin: fc.constantFrom(0, 1),
  kraftVersionMax: fc.constantFrom(1, 2),
})

export const requests: fc.Arbitrary<Exclude<RaftRequest, { readonly api: 'ApiVersions' }>> =
  fc.oneof(
    vote,
    beginQuorumEpoch,
    endQuorumEpoch,
    fetch,
    fetchSnapshot,
    addRaftVoter,
    removeRaftVoter,
    updateRaftVoter,
  )

const error: fc.Arbitrary<RaftError> = fc.constantFrom(
  'NONE',
  'FENCED_LEADER_EPOCH',
  'NOT_LEADER_OR_FOLLOWER',
  'UNKNOWN_SERVER_ERROR',
)
const answer = { error, epoch, leaderId: int32.map(nodeId), leaderEndpoints: endpoints }
const leaderAnswer: fc.Arbitrary<LeaderInfo> = fc.record(answer)
const bytes = fc.uint8Array({ maxLength: 20 })

const fetched: fc.Arbitrary<FetchResponse> = fc.record({
  api: fc.constant('Fetch'),
  ...answer,
  highWatermark: int64.map(offset),
  logStartOffset: int64.map(offset),
  diverging: foundPoint,
  snapshot: foundPoint,
  records: bytes,
})

const fetchedSnapshot: fc.Arbitrary<FetchSnapshotResponse> = fc.record({
  api: fc.constant('FetchSnapshot'),
  ...answer,
  snapshot: point,
  sizeBytes: int64,
  position: int64,
  bytes,
})

const changed: fc.Arbitrary<ChangeVotersResponse> = fc.record({
  api: fc.constantFrom('AddRaftVoter', 'RemoveRaftVoter'),
  error,
  message: fc.option(fc.constantFrom('', 'The new voter has not caught up.')),
})

export const responses: fc.Arbitrary<Exclude<RaftResponse, { readonly api: 'ApiVersions' }>> =
  fc.oneof(
    fc
      .tuple(leaderAnswer, fc.boolean())
      .map(([said, isGranted]) => ({ api: 'Vote' as const, ...said, isGranted })),
    leaderAnswer.map((said) => ({ api: 'BeginQuorumEpoch' as const, ...said })),
    leaderAnswer.map((said) => ({ api: 'EndQuorumEpoch' as const, ...said })),
    leaderAnswer.map((said) => ({ api: 'UpdateRaftVoter' as const, ...said })),
    fetched,
    fetchedSnapshot,
    changed,
  )
