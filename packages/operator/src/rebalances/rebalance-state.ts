import type { KubeApi } from '../kube/api.ts'
import type { Condition } from '../kube/objects.ts'
import { rebalanceKind } from '../resources/kinds.ts'
import type { KafkaRebalance } from '../resources/rebalance.ts'

/** Strimzi's states, with the values of the annotation `strimzi.io/rebalance` that each accepts. */
export const acceptedRequests = {
  New: ['stop', 'refresh'],
  PendingProposal: ['stop', 'refresh'],
  ProposalReady: ['approve', 'refresh'],
  Rebalancing: ['stop', 'refresh'],
  Ready: ['refresh'],
  Stopped: ['refresh'],
  NotReady: ['refresh'],
  ReconciliationPaused: [],
} as const

export type RebalanceState = keyof typeof acceptedRequests

/** The reason of NotReady if the balancer rejected the request or the execution failed. */
export const REJECTED = 'CruiseControlRestException'
export const CLUSTER_NOT_READY = 'KafkaClusterNotReady'
export const NO_CLUSTER = 'NoSuchResourceException'

/** The reasons of NotReady, including Strimzi's, that need no `refresh`: nothing was executed, so it is safe to retry. */
const RETRIED_REASONS: readonly string[] = [
  CLUSTER_NOT_READY,
  NO_CLUSTER,
  'InvalidResourceException',
  'CruiseControlRetriableConnectionException',
]

export function isRebalanceState(text: string): text is RebalanceState {
  return Object.hasOwn(acceptedRequests, text)
}

export function stateConditionOf({ status }: KafkaRebalance): Condition | undefined {
  return status?.conditions?.find(({ type }) => isRebalanceState(type))
}

/** Undefined if the resource has no status yet. */
export function stateOf(rebalance: KafkaRebalance): RebalanceState | undefined {
  return stateConditionOf(rebalance)?.type as RebalanceState | undefined
}

/** Whether the status says that the balancer may be executing the rebalance. */
export function isExecuting(rebalance: KafkaRebalance): boolean {
  const { type, reason } = stateConditionOf(rebalance) ?? {}
  return type === 'Rebalancing' || (type === 'ReconciliationPaused' && reason === 'Rebalancing')
}

export function isRetried(rebalance: KafkaRebalance): boolean {
  const { type, reason = '' } = stateConditionOf(rebalance) ?? {}
  return type === 'NotReady' && RETRIED_REASONS.includes(reason)
}

/** Whether the spec has changed since the status was written. */
export function isOutdated({ metadata, status }: KafkaRebalance): boolean {
  return status?.observedGeneration !== metadata.generation
}

export function hasFinalizer({ metadata }: KafkaRebalance, finalizer: string): boolean {
  return metadata.finalizers?.includes(finalizer) === true
}

/** Adds or removes a finalizer. Rejects with status 409 if the resource has changed since it was read. */
export async function setFinalizer(
  api: KubeApi,
  rebalance: KafkaRebalance,
  finalizer: string,
  isWanted: boolean,
): Promise<KafkaRebalance> {
  if (hasFinalizer(rebalance, finalizer) === isWanted) return rebalance
  const { finalizers: present = [], resourceVersion } = rebalance.metadata
  const finalizers = isWanted ? [...present, finalizer] : present.filter((it) => it !== finalizer)
  return api.patch(rebalanceKind, rebalance.metadata, { metadata: { resourceVersion, finalizers } })
}
