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

/** A cluster that does not answer must not keep its place in the queue from the others. */
const ANSWER_MS_MAX = 5000

export interface Broker {
  readonly id: number
  readonly podName: string
}

/** Why there is no answer. */
export interface Silence {
  /** A sentence for the status. */
  readonly message: string
  /** The brokers and the operator do not accept each other's certificates. */
  readonly isLockedOut?: boolean
}

/** Puts a question to the first of `brokers` that can be reached. */
export type Ask = <Answer>(
  brokers: readonly Broker[],
  question: (admin: ClusterAdmin) => Promise<Answer>,
) => Promise<Result<Answer, Silence>>

/** Over the replication listener, with a client that lasts for one question. */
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
      const statement = `The operator gets no answer from the brokers on port ${ports.replication}`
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

/** The nodes whose pods are ready, and were made with that role. */
export function readyNodesOf(
  { inventory }: ClusterPass,
  role: 'brokerRole' | 'controllerRole',
): Broker[] {
  return inventory
    .observed(podKind)
    .filter((pod) => isPodReady(pod) && pod.metadata.labels?.[label[role]] === 'true')
    .map((pod) => ({ id: nodeIdOf(pod), podName: pod.metadata.name }))
}
