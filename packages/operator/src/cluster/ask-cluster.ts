import { failure, type Result, success, type TlsSettings } from '@samsa/base'
import { ClientError } from '@samsa/client'
import { podKind } from '../kube/kinds.ts'
import { isPodReady } from '../kube/objects.ts'
import { podHost, ports } from '../model/names.ts'
import type { ClusterPlan } from '../model/plan.ts'
import { nodeIdOf } from '../model/remembered-pools.ts'
import { label } from '../resources/labels.ts'
import type { ClusterAdmin, ClusterPass } from './cluster-pass.ts'
import { sentence } from './pod-trouble.ts'

/** Timeout for querying a cluster, so that an unresponsive one does not block other clusters in the work queue. */
const ANSWER_MS_MAX = 5000

export interface Broker {
  readonly id: number
  readonly podName: string
}

/** Why a query to the cluster failed. */
export interface Silence {
  /** A sentence for the status condition. */
  readonly message: string
  /** True if mutual TLS between the operator and the brokers failed. */
  readonly isLockedOut?: boolean
}

/** Runs an admin query against the first reachable broker in `brokers`. */
export type Ask = <Answer>(
  brokers: readonly Broker[],
  question: (admin: ClusterAdmin) => Promise<Answer>,
) => Promise<Result<Answer, Silence>>

/** Creates a `QueryCluster` that connects to the replication listener, with a new client for each query. */
export function askerOf(
  { context, options, findings }: ClusterPass,
  { name, namespace }: ClusterPlan,
  tls: TlsSettings,
): Ask {
  return async (brokers, question) => {
    if (brokers.length === 0) return failure({ message: 'No broker is running.' })
    const bootstrap = brokers.map(({ podName }) => ({
      host: podHost(name, namespace, podName),
      port: ports.replication,
    }))
    const admin = options.connect(bootstrap, tls)
    const deadline = context.clock.setTimer(ANSWER_MS_MAX, () => admin.close())
    try {
      const response = await question(admin)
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

export function brokersOf({ nodes }: ClusterPlan): Broker[] {
  return nodes.filter(({ isBroker }) => isBroker)
}

/** Lists the nodes whose pods are ready and were created with the given role. */
export function readyNodesOf(
  { inventory }: ClusterPass,
  role: 'brokerRole' | 'controllerRole',
): Broker[] {
  return inventory
    .observed(podKind)
    .filter((pod) => isPodReady(pod) && pod.metadata.labels?.[label[role]] === 'true')
    .map((pod) => ({ id: nodeIdOf(pod), podName: pod.metadata.name }))
}
