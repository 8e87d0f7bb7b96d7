import { failure, type Result, success, type TlsSettings } from '@samsa/base'
import { ClientError } from '@samsa/client'
import { podKind } from '../kube/kinds.ts'
import { isPodReady } from '../kube/objects.ts'
import { podHost, ports } from '../model/names.ts'
import type { ClusterPlan } from '../model/plan.ts'
import { nodeIdOf } from '../model/remembered-pools.ts'
import { label } from '../resources/labels.ts'
import type { ClusterAdmin, ClusterPass } from './cluster-pass.ts'
import { sentence } from '../component/pod-problem.ts'

/** Timeout for querying a cluster, so that an unresponsive one does not block other clusters in the work queue. */
const QUERY_TIMEOUT_MS = 5000

export interface BrokerPod {
  readonly id: number
  readonly podName: string
}

export interface QueryFailure {
  /** A sentence for the `Kafka` resource's status condition. */
  readonly message: string
  /** True if mutual TLS between the operator and the brokers failed. */
  readonly isLockedOut?: boolean
}

/** Runs an admin query against the first of the given brokers that is reachable. */
export type QueryCluster = <Value>(
  brokers: readonly BrokerPod[],
  query: (admin: ClusterAdmin) => Promise<Value>,
) => Promise<Result<Value, QueryFailure>>

interface QueryContext extends Pick<ClusterPass, 'context'> {
  readonly options: Pick<ClusterPass['options'], 'connect'>
  readonly findings: Pick<ClusterPass['findings'], 'hasResponse'>
}

/** Creates a `QueryCluster` that connects to the replication listener, with a new client for each query. */
export function createClusterQuery(
  { context, options, findings }: QueryContext,
  { name, namespace }: Pick<ClusterPlan, 'name' | 'namespace'>,
  tls: TlsSettings,
): QueryCluster {
  return async (brokers, query) => {
    if (brokers.length === 0) return failure({ message: 'No broker is running.' })
    const bootstrap = brokers.map(({ podName }) => ({
      host: podHost(name, namespace, podName),
      port: ports.replication,
    }))
    const admin = options.connect(bootstrap, tls)
    const deadline = context.clock.setTimer(QUERY_TIMEOUT_MS, () => admin.close())
    try {
      const response = await query(admin)
      findings.hasResponse = true
      return success(response)
    } catch (error) {
      if (!(error instanceof ClientError)) throw error
      const statement = `The operator cannot reach the brokers on port ${ports.replication}`
      const isLockedOut = error.code === 'CLIENT_AUTHENTICATION_FAILED'
      return failure({ message: sentence(statement, error.message), isLockedOut })
    } finally {
      deadline.cancel()
      admin.close()
    }
  }
}

export function brokersOf({ nodes }: ClusterPlan): BrokerPod[] {
  return nodes.filter(({ isBroker }) => isBroker)
}

/** Lists the nodes whose pods are ready and were created with the given role. */
export function readyNodesOf(
  { inventory }: ClusterPass,
  role: 'brokerRole' | 'controllerRole',
): BrokerPod[] {
  return inventory
    .observed(podKind)
    .filter((pod) => isPodReady(pod) && pod.metadata.labels?.[label[role]] === 'true')
    .map((pod) => ({ id: nodeIdOf(pod), podName: pod.metadata.name }))
}
