/** The ConfigMap with a rebalance's load and progress, in Strimzi's format. It has the name of its KafkaRebalance. */
import type { BrokerStats, ExecutorState, OptimizationResult } from '@samsa/balancer/api'
import type { KubeApi } from '../kube/api.ts'
import { configMapKind, typeOf } from '../kube/kinds.ts'
import { type Labels, ownerReferenceTo } from '../kube/objects.ts'
import { labelValue } from '../model/metadata.ts'
import { label } from '../resources/labels.ts'
import type { KafkaRebalance } from '../resources/rebalance.ts'
import { applyChanged } from '../runtime/apply-changed.ts'

/** Changes to the ConfigMap's data. An undefined value removes its key. */
export type ResultChanges = Readonly<Record<string, string | undefined>>

const LOAD = 'brokerLoad.json'
const MINUTES = 'estimatedTimeToCompletionInMinutes'
const PERCENTAGE = 'completedByteMovementPercentage'
const EXECUTOR = 'executorState.json'

const loadFields = {
  leaders: 'Leaders',
  replicas: 'Replicas',
  cpuPercentage: 'CpuPct',
  diskUsedPercentage: 'DiskPct',
  diskUsedMB: 'DiskMB',
  networkOutRateKB: 'NwOutRate',
  leaderNetworkInRateKB: 'LeaderNwInRate',
  followerNetworkInRateKB: 'FollowerNwInRate',
  potentialMaxNetworkOutRateKB: 'PnwOutRate',
} as const

export const finishedProgress: ResultChanges = {
  [MINUTES]: '0',
  [PERCENTAGE]: '100',
  [EXECUTOR]: undefined,
}
export const interruptedProgress: ResultChanges = { [MINUTES]: undefined }

export function describeProposal(result: OptimizationResult): ResultChanges {
  const before = new Map(result.loadBeforeOptimization?.brokers.map((one) => [one.Broker, one]))
  const load = result.loadAfterOptimization.brokers.map(
    (after) => [after.Broker, compareLoads(before.get(after.Broker), after)] as const,
  )
  return {
    [LOAD]: JSON.stringify(Object.fromEntries(load), undefined, 2),
    [MINUTES]: undefined,
    [PERCENTAGE]: '0',
    [EXECUTOR]: undefined,
  }
}

function compareLoads(before: BrokerStats | undefined, after: BrokerStats): object {
  return Object.fromEntries(
    Object.entries(loadFields).map(([name, key]) => [
      name,
      { before: before?.[key], after: after[key], diff: before && after[key] - before[key] },
    ]),
  )
}

export function describeProgress(executor: ExecutorState): ResultChanges {
  const { finishedDataMovement = 0, finishedIntraBrokerDataMovement = 0 } = executor
  const { totalDataToMove = 0, totalIntraBrokerDataToMove = 0 } = executor
  const total = totalDataToMove + totalIntraBrokerDataToMove
  const share = total === 0 ? 0 : (finishedDataMovement + finishedIntraBrokerDataMovement) / total
  const remainingMs = executor.estimatedTimeToCompletionMs
  return {
    [MINUTES]: remainingMs === undefined ? undefined : String(Math.ceil(remainingMs / 60_000)),
    [PERCENTAGE]: String(Math.floor(100 * share)),
    [EXECUTOR]: JSON.stringify(executor),
  }
}

/** Returns false, and writes nothing, if a ConfigMap that belongs to something else has the name. */
export async function writeResult(
  api: KubeApi,
  rebalance: KafkaRebalance,
  changes: ResultChanges,
): Promise<boolean> {
  const { name, namespace, labels } = rebalance.metadata
  const live = await api.get(configMapKind, { name, namespace })
  const owner = live?.metadata.ownerReferences?.find(({ kind }) => kind === rebalance.kind)
  if (live !== undefined && owner?.name !== name) return false
  const entries = Object.entries({ ...live?.data, ...changes })
  const metadata = {
    name,
    namespace,
    labels: {
      'app.kubernetes.io/name': 'kafka-rebalance',
      'app.kubernetes.io/instance': labelValue(name),
      'app.kubernetes.io/managed-by': 'strimzi-cluster-operator',
      [label.cluster]: labels?.[label.cluster] ?? '',
      [label.kind]: rebalance.kind,
      [label.managed]: 'true',
    },
    ownerReferences: [ownerReferenceTo(rebalance)],
  }
  const data = Object.fromEntries(entries.filter(([, value]) => value !== undefined)) as Labels
  await applyChanged(api, configMapKind, { ...typeOf(configMapKind), metadata, data }, live)
  return true
}
