import type { NodeStage } from './watched-node.ts'

/** The inputs of the liveness and readiness probes. */
export interface HealthFacts {
  readonly stage: NodeStage
  readonly failure: Error | undefined
  /** Progress of log loading: logs found, logs loaded, and bytes read during recovery. */
  readonly logs: { readonly found: number; readonly loaded: number; readonly checkedBytes: number }
  /** Whether the controller has fenced this broker. */
  readonly isFenced: boolean
  /** Paths of the offline log directories. */
  readonly offlineDirectories: readonly string[]
  /** The cluster's state; undefined until the metadata log is open. */
  readonly cluster: ClusterHealthFacts | undefined
}

/** Cluster state from this node's metadata. It may be stale while the quorum has no leader. */
export interface ClusterHealthFacts {
  readonly quorum: {
    readonly state: string
    readonly leader: number | null
    readonly epoch: number
  }
  readonly offlinePartitions: number
  readonly underReplicatedPartitions: number
}

/**
 * Result of a health probe: whether the node is healthy, which decides the HTTP status, and the JSON body of the
 * response.
 */
export interface NodeHealth {
  readonly isHealthy: boolean
  readonly page: Readonly<Record<string, unknown>>
}

/** Liveness probe: fails if the node has hit a fatal error and must be restarted. */
export function livenessOf({ failure }: HealthFacts): NodeHealth {
  if (failure === undefined) return { isHealthy: true, page: { status: 'alive' } }
  return { isHealthy: false, page: { status: 'failed', reason: failure.message } }
}

/**
 * Readiness probe: whether the node serves clients. Offline log directories and cluster problems are reported but
 * leave the node ready, because restarting it or removing it from service would not fix them.
 */
export function readinessOf(facts: HealthFacts): NodeHealth {
  const { cluster, failure, stage, logs, isFenced, offlineDirectories } = facts
  const offline = offlineDirectories.length === 0 ? {} : { offlineDirectories }
  const notReady = (status: string, reason: string, more: object = {}): NodeHealth => ({
    isHealthy: false,
    page: { status, reason, ...more, ...offline },
  })
  if (failure !== undefined) return notReady('failed', failure.message)
  if (stage === 'stopping') return notReady('stopping', 'the node is shutting down')
  if (stage === 'loading logs') {
    const { found, loaded, checkedBytes } = logs
    const checked = checkedBytes === 0 ? '' : `, ${checkedBytes} bytes checked`
    return notReady('starting', `${stage}: ${loaded} of ${found}${checked}`, { logs })
  }
  if (stage !== 'serving') return notReady('starting', stage, cluster && { quorum: cluster.quorum })
  if (isFenced) return notReady('fenced', 'the controller has fenced this broker', cluster)
  return { isHealthy: true, page: { status: 'ready', ...cluster, ...offline } }
}
