import type { FetchRequest, FetchResponse } from '@samsa/protocol'
import { fetchWire } from '@samsa/raft/wire'
import type { Handler } from '@samsa/network'
import { quorumHandler, type QuorumServices } from './quorum-handler.ts'

/**
 * Fetch on a controller listener, v4-18 (KIP-595). Voters and observers use it to replicate the metadata log; their
 * fetch offset acknowledges the records they have.
 *
 * - Responds immediately if there are new records, a new high watermark (v18+, KIP-1166), a diverging epoch or a
 *   snapshot to fetch. Otherwise it waits for `maxWaitMs`, at most 500 ms.
 * - Sessions, `minBytes` and the isolation level are ignored: uncommitted records are replicated too.
 * - The log is identified by topic id, so versions before v13 get INVALID_REQUEST.
 */
export const fetchMetadataHandler: Handler<FetchRequest, FetchResponse, QuorumServices> =
  quorumHandler(fetchWire, {
    versions: [4, 18],
    operation: 'clusterAction',
    isOneAtATime: true,
  })
