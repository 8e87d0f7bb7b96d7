export type {
  CommittedBatch,
  LeaderAndEpoch,
  RaftClient,
  RaftListener,
  ReplicaState,
  ElectionStatus,
} from './raft-client.ts'
export type { Peer, VoterEndpoint } from './core/index.ts'
export {
  type RaftOutcome,
  type RaftService,
  type RaftTransport,
  unconnectedTransport,
} from './transport.ts'
export {
  decodeMetadataRecord,
  encodeMetadataRecord,
  metadataRecord,
  metadataRecordSchema,
} from './record/metadata-record.ts'
export type { MetadataRecord } from './record/metadata-record.ts'
export type { ControlRecord } from './record/control-record.ts'
export { buildControlRecordBatch, buildRecordBatch, decodeBatch } from './record/batch-codec.ts'
export type { Snapshot, SnapshotHead, SnapshotStream } from './snapshot/snapshot.ts'
export { buildSnapshot } from './snapshot/build-snapshot.ts'
export { decodeSnapshot } from './snapshot/decode-snapshot.ts'
export { snapshotFileName, snapshotIdOf } from './snapshot/snapshot-id.ts'
export {
  latestSnapshotIn,
  readSnapshotFile,
  readSnapshotHead,
  writeSnapshot,
} from './store/snapshot-files.ts'
export {
  formatQuorumState,
  parseQuorumState,
  readQuorumState,
  parseStoredVoters,
  readStoredVoters,
  writeQuorumState,
} from './store/quorum-state.ts'
export { RaftNode, type RaftNodeOptions, type SnapshotContent } from './driver/raft-node.ts'
export { readCommitted } from './driver/log-replay.ts'
export { checkOnlyVote } from './driver/own-vote.ts'
export type { SnapshotRetention } from './driver/snapshot-store.ts'
export {
  firstVoters,
  KRAFT_VERSION_MAX,
  standaloneVoters,
  votersOf,
  votersRecordOf,
  votersRecords,
} from './record/voters-record.ts'
export {
  MetadataBatchError,
  MetadataRecordError,
  RaftBatchTooLargeError,
  RaftFileFormatError,
  RaftLogFailedError,
  RaftNotLeaderError,
  RaftVotersError,
} from './errors.ts'
export { prepareMetadataLog } from './store/prepare-log.ts'
export { readQuorumCheckpoints } from './store/quorum-checkpoint.ts'
export { readStoredLog } from './store/stored-log.ts'
