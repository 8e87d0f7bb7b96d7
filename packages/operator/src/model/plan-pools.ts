import type { KafkaSpec } from '../resources/kafka.ts'
import { annotation } from '../resources/labels.ts'
import { checkStorage, storageInEffect } from './check-storage.ts'
import { scaledNodeIds } from './node-ids.ts'
import type { ClusterInput, PoolPlan, Warn } from './plan.ts'
import type { RememberedPool } from './remembered-pools.ts'
import { type WantedPool, wantedPools } from './wanted-pools.ts'

type Remembered = ReadonlyMap<string, RememberedPool>

/** In the order of their names, in which new nodes also get their ids. */
export function planPools(
  input: ClusterInput,
  spec: KafkaSpec,
  remembered: Remembered,
  warn: Warn,
): PoolPlan[] {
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
  const deleted = [...remembered]
    .filter(([name]) => !wanted.some((pool) => pool.name === name))
    .map(([name, pool]) => deletedPool(name, pool))
  const keep = (pool: PoolPlan): PoolPlan => {
    const brokers = remembered.get(pool.name)?.brokerIds ?? []
    const occupied = brokers.filter((id) => input.occupiedBrokers.has(id))
    return withBrokers(pool, occupied, input.occupancyDoubt, warn)
  }
  const kept = deleted.map(keep).filter(({ nodeIds }) => nodeIds.length > 0)
  return [...planned.map(keep), ...kept].sort(byName)
}

const byName = (one: WantedPool, other: WantedPool): number => (one.name < other.name ? -1 : 1)

/** A status may have been copied from another pool with the rest of a manifest. */
function takeIdsOfStatus({ resource }: WantedPool, taken: Set<number>): number[] {
  const ids = (resource?.status?.nodeIds ?? []).filter((id) => !taken.has(id))
  for (const id of ids) taken.add(id)
  return ids
}

function deletedPool(name: string, remembered: RememberedPool): PoolPlan {
  const { podFields, storage = { type: 'ephemeral' } } = remembered
  return {
    name,
    resource: undefined,
    spec: { ...podFields, replicas: 0, roles: ['broker'], storage },
    nodeIds: [],
  }
}

/** Undoes what would take away the brokers of `occupied`. */
function withBrokers(
  pool: PoolPlan,
  occupied: readonly number[],
  doubt: string | undefined,
  warn: Warn,
): PoolPlan {
  const { name, spec } = pool
  const hasRole = spec.roles.includes('broker')
  const staying = occupied.filter((id) => !hasRole || !pool.nodeIds.includes(id))
  if (staying.length === 0) return pool
  const ids = staying.join(', ')
  const why =
    doubt === undefined
      ? `they have partitions: ${ids}. Move the partitions to other brokers`
      : `they may have partitions: ${ids}. ${doubt} Wait until the cluster answers`
  warn({
    reason: 'ScaleDownPreventionCheck',
    message:
      `Brokers of the pool ${name} stay because ${why}, ` +
      `or give them up with the annotation ${annotation.skipScaleDownCheck}=true on the Kafka.`,
  })
  const nodeIds = [...new Set([...pool.nodeIds, ...staying])].sort((one, other) => one - other)
  const roles = hasRole ? spec.roles : [...spec.roles, 'broker' as const]
  return { ...pool, nodeIds, spec: { ...spec, roles, replicas: nodeIds.length } }
}
