import type { KubeApi } from '../../src/kube/api.ts'
import { deploymentKind, podKind } from '../../src/kube/kinds.ts'
import { isPodReady, type ObjectName, type Pod } from '../../src/kube/objects.ts'
import { isPodCurrent } from '../../src/pod-sets/revision.ts'
import type { Kafka } from '../../src/resources/kafka.ts'
import { kafkaKind, podSetKind } from '../../src/resources/kinds.ts'
import { label } from '../../src/resources/labels.ts'

export const CLUSTER = 'my-cluster'

export type ConfigKind = 'dynamic' | 'static'

/** A namespace with an operator and at most one cluster: in memory, on simulated nodes or on real ones. */
export interface Stage {
  /** Not the operator's: its calls are neither counted nor cut off. */
  readonly api: KubeApi
  readonly namespace: string
  /** Resolves when `holds` does and the operator has nothing more to do. */
  readonly until: (what: string, holds: () => Promise<boolean>) => Promise<void>
  /** What each of these brokers runs with. */
  valuesOf(brokers: readonly Pod[], key: string, kind: ConfigKind): Promise<(string | undefined)[]>
}

export function named({ namespace }: Stage, name: string): ObjectName {
  return { name, namespace }
}

export function readKafka(stage: Stage): Promise<Kafka | undefined> {
  return stage.api.get(kafkaKind, named(stage, CLUSTER))
}

/** Of nodes and of the Entity Operator. */
export async function clusterPods({ api, namespace }: Stage): Promise<readonly Pod[]> {
  const labels = `${label.cluster}=${CLUSTER},${label.managed}=true`
  return (await api.list(podKind, { namespace, labels })).items
}

export async function brokerPods(stage: Stage): Promise<Pod[]> {
  const pods = await clusterPods(stage)
  return pods.filter(({ metadata }) => metadata.labels?.[label.brokerRole] === 'true')
}

/** The `Kafka` as it is now is `Ready`, and its pods are those that are wanted, all ready. */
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
