import type { KafkaSpec } from '../resources/kafka.ts'
import { checkStorage, storageInEffect } from './check-storage.ts'
import { heldPools } from './held-pools.ts'
import { scaledNodeIds } from './node-ids.ts'
import type { ClusterInput, PoolPlan, Warn } from './plan.ts'
import type { Remembered } from './remembered-pools.ts'
import { type WantedPool, wantedPools } from './wanted-pools.ts'

/** Plans the pools, sorted by name. New nodes get their IDs in the same order. */
export function planPools(
  input: ClusterInput,
  spec: KafkaSpec,
  before: Remembered,
  warn: Warn,
): PoolPlan[] {
  const remembered = before.pools
  const wanted = wantedPools(input, spec, new Set(remembered.keys()), warn).sort(byName)
  const taken = new Set([...remembered.values()].flatMap(({ nodeIds }) => nodeIds))
  const current = wanted.map(
    (pool) => remembered.get(pool.name)?.nodeIds ?? takeIdsOfStatus(pool, taken),
  )
  const planned = wanted.map((pool, at): PoolPlan => {
    checkStorage(pool)
    const occupancy = input.occupiedStorage?.get(pool.name)
    const storage = storageInEffect(pool, remembered.get(pool.name), occupancy, warn)
    const { resources = spec.kafka.resources, jvmOptions = spec.kafka.jvmOptions } = pool.spec
    const template = { ...spec.kafka.template, ...pool.spec.template }
    return {
      ...pool,
      spec: { ...pool.spec, storage, resources, jvmOptions, template },
      nodeIds: scaledNodeIds(pool, current[at] ?? [], taken, warn),
    }
  })
  return heldPools(planned, input, before, warn).sort(byName)
}

const byName = (one: WantedPool, other: WantedPool): number => (one.name < other.name ? -1 : 1)

/**
 * Claims the node IDs listed in a KafkaNodePool's status. Skips IDs that another pool has claimed, because the
 * status may have been copied from that pool's manifest.
 */
function takeIdsOfStatus({ resource }: WantedPool, taken: Set<number>): number[] {
  const ids = (resource?.status?.nodeIds ?? []).filter((id) => !taken.has(id))
  for (const id of ids) taken.add(id)
  return ids
}
