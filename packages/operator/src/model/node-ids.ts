import { annotation } from '../resources/labels.ts'
import { InvalidResourceError } from '../runtime/invalid-resource-error.ts'
import type { Warn } from './plan.ts'
import type { WantedPool } from './wanted-pools.ts'

/** An inclusive range of node IDs, in ascending or descending order. */
type Range = readonly [from: number, to: number]

/** Maximum replicas per pool: a StrimziPodSet contains all its pods and must fit in one Kubernetes object. */
const REPLICAS_MAX = 300
const NODE_ID_MAX = 2 ** 31 - 1

/**
 * Adjusts a pool's node IDs to `spec.replicas` and returns them in ascending order. Adds the lowest free IDs or
 * removes the highest, unless the pool's annotations specify others. New IDs are also added to the set of IDs in
 * use.
 */
export function scaledNodeIds(
  pool: WantedPool,
  current: readonly number[],
  taken: Set<number>,
  warn: Warn,
): number[] {
  const { replicas } = pool.spec
  if (replicas > REPLICAS_MAX) {
    throw new InvalidResourceError(
      `Pool ${pool.name} has ${replicas} replicas, but the maximum is ${REPLICAS_MAX}. Add another pool.`,
    )
  }
  const ids = new Set(current.toSorted((one, other) => other - one))
  const next = rangesOf(pool, annotation.nextNodeIds, warn)
  for (const id of idsIn([...next, [0, NODE_ID_MAX]])) {
    if (ids.size >= replicas) break
    if (taken.has(id)) continue
    ids.add(id)
    taken.add(id)
  }
  const named = rangesOf(pool, annotation.removeNodeIds, warn).flatMap(([from, to]) =>
    current
      .filter((id) => id >= Math.min(from, to) && id <= Math.max(from, to))
      .sort((one, other) => Math.abs(one - from) - Math.abs(other - from)),
  )
  for (const id of [...named, ...ids]) if (ids.size > replicas) ids.delete(id)
  return [...ids].sort((one, other) => one - other)
}

function* idsIn(ranges: readonly Range[]): Generator<number> {
  for (const [from, to] of ranges) {
    const step = from <= to ? 1 : -1
    for (let id = from; id !== to + step; id += step) yield id
  }
}

function rangesOf({ name, resource }: WantedPool, key: string, warn: Warn): Range[] {
  const list = resource?.metadata.annotations?.[key]?.replaceAll(/\s/g, '') ?? '[]'
  if (list === '[]') return []
  if (/^\[\d{1,9}(-\d{1,9})?(,\d{1,9}(-\d{1,9})?)*\]$/.test(list)) {
    return [...list.matchAll(/(\d+)(?:-(\d+))?/g)].map(([, from, to = from]) => [
      Number(from),
      Number(to),
    ])
  }
  warn({
    reason: 'InvalidNodeIds',
    message: `The annotation ${key} of KafkaNodePool ${name} is invalid and ignored. Use a list such as [3, 10-20].`,
  })
  return []
}
