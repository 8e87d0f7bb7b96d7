import type { KubeApi } from '../../src/kube/api.ts'
import { deploymentKind, podKind } from '../../src/kube/kinds.ts'
import { isPodReady, type ObjectName, type Pod } from '../../src/kube/objects.ts'
import { isPodCurrent } from '../../src/pod-sets/revision.ts'
import type { Kafka } from '../../src/resources/kafka.ts'
import { kafkaKind, podSetKind } from '../../src/resources/kinds.ts'
import { label } from '../../src/resources/labels.ts'

export const CLUSTER = 'my-cluster'

export type ConfigKind = 'dynamic' | 'static'

/**
 * A test environment: a namespace with an operator and at most one cluster, in memory or on simulated or real
 * Kubernetes nodes.
 */
export interface Stage {
  /** The test's own API client. Unlike the operator's, its calls are not counted or interrupted. */
  readonly api: KubeApi
  readonly namespace: string
  /** Resolves when the predicate is true and the operator is idle. */
  readonly until: (what: string, holds: () => Promise<boolean>) => Promise<void>
  /** Returns the value of a config key on each of these brokers. */
  valuesOf(brokers: readonly Pod[], key: string, kind: ConfigKind): Promise<(string | undefined)[]>
}

export function named({ namespace }: Stage, name: string): ObjectName {
  return { name, namespace }
}

export function readKafka(stage: Stage): Promise<Kafka | undefined> {
  return stage.api.get(kafkaKind, named(stage, CLUSTER))
}

/** Lists the pods of the nodes and of the Entity Operator. */
export async function clusterPods({ api, namespace }: Stage): Promise<readonly Pod[]> {
  const labels = `${label.cluster}=${CLUSTER},${label.managed}=true`
  return (await api.list(podKind, { namespace, labels })).items
}

export async function brokerPods(stage: Stage): Promise<Pod[]> {
  const pods = await clusterPods(stage)
  return pods.filter(({ metadata }) => metadata.labels?.[label.brokerRole] === 'true')
}

/** Whether the current generation of the `Kafka` is `Ready`, and exactly the desired pods exist and are ready. */
export async function isInOrder(stage: Stage): Promise<boolean> {
  const { api, namespace } = stage
  const kafka = await readKafka(stage)
  const isReady = kafka?.status?.conditions?.some(
    ({ type, status }) => type === 'Ready' && status === 'True',
  )
  if (isReady !== true || kafka!.status!.observedGeneration !== kafka!.metadata.generation) {
    return false
  }
  const labels = `${label.cluster}=${CLUSTER}`
  const sets = (await api.list(podSetKind, { namespace, labels })).items
  const deployments = (await api.list(deploymentKind, { namespace, labels })).items
  const listed = sets.flatMap(({ spec }) => spec.pods)
  const pods = await clusterPods(stage)
  const isThere = (wanted: Pod): boolean =>
    pods.some((pod) => pod.metadata.name === wanted.metadata.name && isPodCurrent(pod, wanted))
  return (
    pods.length === listed.length + deployments.length &&
    pods.every(isPodReady) &&
    listed.every(isThere)
  )
}
