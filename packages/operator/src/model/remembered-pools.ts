/** Recovers a cluster's current nodes from its StrimziPodSets, or from its PVCs if a set was deleted. */
import { tryParseJson } from '@samsa/base'
import type { Pod } from '../kube/objects.ts'
import { annotation, label } from '../resources/labels.ts'
import type { NodePoolSpec } from '../resources/node-pool.ts'
import type { StrimziPodSet } from '../resources/pod-set.ts'
import type { Storage } from '../resources/shared.ts'

export type PodFields = Pick<NodePoolSpec, 'resources' | 'jvmOptions' | 'template'>

export interface RememberedPool {
  readonly nodeIds: readonly number[]
  readonly brokerIds: readonly number[]
  readonly storage: Storage | undefined
  readonly podFields: PodFields | undefined
}

export interface Remembered {
  /** The cluster's existing node pools, by name. */
  readonly pools: ReadonlyMap<string, RememberedPool>
  /** The pod names of the controllers. */
  readonly voters: ReadonlySet<string>
}

export interface ClaimRecord extends Omit<RememberedPool, 'podFields'> {
  readonly clusterId: string
  readonly pool: string
  /** The pod names of the controllers. */
  readonly voters: readonly string[]
}

/** Returns the cluster's existing node pools, by name. */
export function rememberedPools(
  cluster: string,
  podSets: readonly StrimziPodSet[],
  records: readonly ClaimRecord[] = [],
): ReadonlyMap<string, RememberedPool> {
  const pools = new Map<string, RememberedPool>(
    podSets.map(({ metadata, spec: { pods } }) => [
      metadata.name.slice(cluster.length + 1),
      {
        nodeIds: pods.map(nodeIdOf),
        brokerIds: pods.filter((pod) => has(pod, label.brokerRole)).map(nodeIdOf),
        storage: parsedAnnotation(metadata.annotations?.[annotation.storage]) as
          | Storage
          | undefined,
        podFields: parsedAnnotation(metadata.annotations?.[annotation.poolSpec]) as
          | PodFields
          | undefined,
      },
    ]),
  )
  for (const record of records) {
    if (!pools.has(record.pool)) pools.set(record.pool, { ...record, podFields: undefined })
  }
  return pools
}

/**
 * Returns the pod names of the KRaft controllers; empty for a new cluster. A pod's role is read from its own
 * StrimziPodSet. If that does not exist yet, it is read from an annotation on the other StrimziPodSets, which lists
 * all controllers.
 */
export function rememberedVoters(
  podSets: readonly StrimziPodSet[],
  records: readonly ClaimRecord[] = [],
): ReadonlySet<string> {
  if (podSets.length === 0) return new Set(records[0]?.voters)
  const hasSet = (pod: string): boolean =>
    podSets.some(({ metadata }) => metadata.name === pod.slice(0, pod.lastIndexOf('-')))
  return new Set(
    podSets.flatMap(({ metadata, spec }) => [
      ...spec.pods.filter((pod) => has(pod, label.controllerRole)).map((pod) => pod.metadata.name),
      ...(metadata.annotations?.[annotation.voters]?.split(',') ?? []).filter(
        (pod) => !hasSet(pod),
      ),
    ]),
  )
}

const has = (pod: Pod, role: string): boolean => pod.metadata.labels?.[role] === 'true'

export function nodeIdOf({ metadata }: Pod): number {
  return nodeIdIn(metadata.name)
}

export function nodeIdIn(podName: string): number {
  return Number(podName.slice(podName.lastIndexOf('-') + 1))
}

/** Parses a JSON annotation; undefined if it is missing or malformed. */
export function parsedAnnotation(json: string | undefined): unknown {
  return tryParseJson(json ?? 'null') ?? undefined
}
