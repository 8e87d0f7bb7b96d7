import { type Doors, type NodeId, silentLogger, Wheel } from '@samsa/base'
import { NetRaftTransport, QuorumListener } from '@samsa/broker/quorum'
import type { RaftService, RaftTransport } from '@samsa/raft'

/** The replicas of a simulated quorum use the same wire protocol as real nodes. */

export const PORT = 9093
export const LISTENER = 'CONTROLLER'
const CLUSTER_ID = 'Xn4T2NfGSnq7zQqTzP3uWg'

export function transportOf(
  { clock, net }: Pick<Doors, 'clock' | 'net'>,
  nodeId: NodeId,
  requestTimeoutMs: number,
): RaftTransport {
  return new NetRaftTransport({
    net,
    clock,
    wheel: new Wheel(clock),
    logger: silentLogger,
    nodeId,
    wireContext: { clusterId: CLUSTER_ID, listenerName: LISTENER },
    requestTimeoutMs,
  })
}

export function serve(
  { clock, net }: Pick<Doors, 'clock' | 'net'>,
  raft: RaftService,
  port: number,
): Promise<QuorumListener> {
  const place = { host: '', port, clusterId: CLUSTER_ID, listenerName: LISTENER }
  return QuorumListener.open({ ...place, net, clock, logger: silentLogger, raft })
}
