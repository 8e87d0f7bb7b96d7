import { propertyText } from '@samsa/base'

/** One node of a local multi-node cluster, in which every node is both broker and controller. */
export interface ClusterNode {
  readonly id: number
  readonly logDir: string
  /** The address at which clients and other brokers reach this node. */
  readonly host: string
  readonly port: number
  /** Port of the controller listener. It must be known before any node starts. */
  readonly controllerPort: number
}

/** Replication factor of a local cluster, if it has enough nodes. */
const REPLICATION_FACTOR = 3

/** Returns the `server.properties` for one node of a local cluster. */
export function clusterNodeProperties(node: ClusterNode, nodes: readonly ClusterNode[]): string {
  const { controllerPort, host, id, logDir, port } = node
  const replicas = Math.min(REPLICATION_FACTOR, nodes.length)
  // Set `min.insync.replicas` so that writes still succeed while one node is offline.
  const inSyncMin = Math.max(1, replicas - 1)
  const voters = nodes.map((it) => `${it.id}@${it.host}:${it.controllerPort}`)
  return [
    'process.roles=broker,controller',
    `node.id=${id}`,
    `listeners=PLAINTEXT://${host}:${port},CONTROLLER://${host}:${controllerPort}`,
    'controller.listener.names=CONTROLLER',
    `controller.quorum.voters=${voters.join(',')}`,
    `log.dirs=${propertyText(logDir)}`,
    `default.replication.factor=${replicas}`,
    `min.insync.replicas=${inSyncMin}`,
    `offsets.topic.replication.factor=${replicas}`,
    `transaction.state.log.replication.factor=${replicas}`,
    `transaction.state.log.min.isr=${inSyncMin}`,
    `share.coordinator.state.topic.num.partitions=${replicas}`,
    'group.initial.rebalance.delay.ms=0',
    'group.streams.initial.rebalance.delay.ms=0',
  ].join('\n')
}
