import { ErrorCode } from '@samsa/protocol'
import type { Cluster } from '../cluster/cluster.ts'
import { withRetries } from '../cluster/retry.ts'
import type { ClientConnection } from '../connection/client-connection.ts'
import { fetchMetadata } from './metadata.ts'
import { type Outcome, valueOf } from './outcome.ts'
import { atBrokers } from './routing.ts'
import { type BatchOperation, sendToBrokers } from './send-to-brokers.ts'

const ROUNDS_MAX = 3

/**
 * Collects the groups or transactions that each broker coordinates. Rejects if any broker fails, because the list
 * would be incomplete.
 */
export async function listFromAllBrokers<Listing>(
  cluster: Cluster,
  what: string,
  list: (connection: ClientConnection, nodeId: number) => Promise<Outcome<readonly Listing[]>>,
): Promise<Listing[]> {
  const operation: BatchOperation<number, readonly Listing[]> = {
    what,
    locate: atBrokers(cluster, (nodeId) => nodeId),
    send: async (connection, [nodeId]) => [await list(connection, nodeId!)],
  }
  for (let round = 1; ; round++) {
    await withRetries('Metadata', cluster.settings, () => fetchMetadata(cluster, []))
    const outcomes = await sendToBrokers(cluster, operation, [...cluster.metadata.brokers.keys()])
    const hasGone = outcomes.some(
      (it) => !it.ok && it.failure.errorCode === ErrorCode.BROKER_NOT_AVAILABLE,
    )
    // A broker has left the cluster. Its groups or transactions may have moved to a broker that already responded,
    // so query all brokers again.
    if (hasGone && round < ROUNDS_MAX) continue
    return outcomes.flatMap((outcome) => valueOf(outcome))
  }
}
