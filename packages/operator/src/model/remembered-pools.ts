/** What a cluster's StrimziPodSets say of the nodes that it has now, and its claims where a set is gone. */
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
  /** By their names. */
  readonly pools: ReadonlyMap<string, RememberedPool>
  /** The pods of the controllers. */
  readonly voters: ReadonlySet<string>
}

export interface ClaimRecord extends Omit<RememberedPool, 'podFields'> {
  readonly clusterId: string
  readonly pool: string
  /** Names of pods. */
  readonly voters: readonly string[]
}

/** By the pools' names. */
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
 * The pods of the controllers; none for a new cluster. Each StrimziPodSet names all, since the others may not be made
 * yet. Of its own pods a set knows best.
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

/** An annotation that somebody has damaged remembers nothing. */
export function parsedAnnotation(json: string | undefined): unknown {
  try {
    return JSON.parse(json ?? 'null') ?? undefined
  } catch {
    return undefined
  }
}
