import type { FetchSnapshotRequest, FetchSnapshotResponse } from '@samsa/protocol'
import { fetchSnapshotWire } from '@samsa/raft/wire'
import type { Handler } from '@samsa/network'
import { quorumHandler, type QuorumServices } from './quorum-handler.ts'

/**
 * FetchSnapshot, v0-1 (KIP-630). Returns up to 1 MiB of a metadata snapshot to a replica whose log ends before the
 * leader's log start offset.
 */
export const fetchSnapshotHandler: Handler<
  FetchSnapshotRequest,
  FetchSnapshotResponse,
  QuorumServices
> = quorumHandler(fetchSnapshotWire, {
  versions: [0, 1],
  operation: 'clusterAction',
  isOneAtATime: true,
})
