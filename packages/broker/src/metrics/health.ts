import type { NodeStage } from './watched-node.ts'

/** What a node's health is judged by. */
export interface HealthFacts {
  readonly stage: NodeStage
  readonly failure: Error | undefined
  /** How far the logs are loaded, and what was read of those that had to be checked. */
  readonly logs: { readonly found: number; readonly loaded: number; readonly checkedBytes: number }
  /** The controller keeps clients away from this broker. */
  readonly isFenced: boolean
  /** Log directories that the disk does not give any more. */
  readonly offlineDirectories: readonly string[]
  /** Undefined until the metadata log is open. */
  readonly cluster: ClusterFacts | undefined
}

/** The whole cluster as this node knows it; without a leader of the quorum, as it last knew it. */
export interface ClusterFacts {
  readonly quorum: {
    readonly state: string
    readonly leader: number | null
    readonly epoch: number
  }
  readonly offlinePartitions: number
  readonly underReplicatedPartitions: number
}

/** What a probe is told: a status for machines, the rest for people. */
export interface Health {
  readonly isGood: boolean
  readonly page: Readonly<Record<string, unknown>>
}

/** Whether the process can go on; one that cannot has to be started again. */
export function livenessOf({ failure }: HealthFacts): Health {
  if (failure === undefined) return { isGood: true, page: { status: 'alive' } }
  return { isGood: false, page: { status: 'failed', reason: failure.message } }
}

/**
 * Whether clients are served. A directory that is lost takes its partitions with it and no others, so
 * it is told and the node stays ready. So is the state of the cluster: to restart this node, or to keep
 * clients from it, would not mend that.
 */
export function readinessOf(facts: HealthFacts): Health {
  const { cluster, failure, stage, logs, isFenced, offlineDirectories } = facts
  const offline = offlineDirectories.length === 0 ? {} : { offlineDirectories }
  const notReady = (status: string, reason: string, more: object = {}): Health => ({
    isGood: false,
    page: { status, reason, ...more, ...offline },
  })
  if (failure !== undefined) return notReady('failed', failure.message)
  if (stage === 'stopping') return notReady('stopping', 'the node was asked to stop')
  if (stage === 'loading logs') {
    const { found, loaded, checkedBytes } = logs
    const checked = checkedBytes === 0 ? '' : `, ${checkedBytes} bytes checked`
    return notReady('starting', `${stage}: ${loaded} of ${found}${checked}`, { logs })
  }
  if (stage !== 'serving') return notReady('starting', stage, cluster && { quorum: cluster.quorum })
  if (isFenced)
    return notReady('fenced', 'the controller keeps clients away from this broker', cluster)
  return { isGood: true, page: { status: 'ready', ...cluster, ...offline } }
}
