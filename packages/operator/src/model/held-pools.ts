/** Postpones node pool changes that are not safe yet, such as removing a broker that still hosts replicas. */
import { annotation } from '../resources/labels.ts'
import type { NodePoolSpec } from '../resources/node-pool.ts'
import type { ClusterInput, PoolPlan, Warn } from './plan.ts'
import { nodeIdIn, type Remembered, type RememberedPool } from './remembered-pools.ts'

type NodeRole = NodePoolSpec['roles'][number]

/**
 * Returns the node pools with unsafe changes postponed. A deleted pool is included while its StrimziPodSet has
 * pods, so it is scaled down like any other pool.
 */
export function heldPools(
  planned: readonly PoolPlan[],
  input: ClusterInput,
  { pools, voters }: Remembered,
  warn: Warn,
): PoolPlan[] {
  const controllerIds = new Set([...voters].map(nodeIdIn))
  const deleted = [...pools]
    .filter(([name, { nodeIds }]) => nodeIds.length > 0 && planned.every((it) => it.name !== name))
    .map(([name, pool]) => deletedPool(name, pool, controllerIds))
  return [...planned, ...deleted].map((pool) => {
    const { nodeIds = [], brokerIds = [] } = pools.get(pool.name) ?? {}
    const occupied = brokerIds.filter((id) => input.occupiedBrokers.has(id))
    warnOfBrokers(pool, leaving(pool, 'broker', occupied), input.occupancyDoubt, warn)
    const voting = nodeIds.filter((id) => input.heldVoters?.has(id))
    const held = keeping(keeping(pool, 'broker', occupied), 'controller', voting)
    return input.isQuorumFixed === true ? withOnly(held, controllerIds, brokerIds) : held
  })
}

/** Reconstructs a deleted KafkaNodePool with its previous roles, so that its remaining pods are not restarted. */
function deletedPool(
  name: string,
  { nodeIds, brokerIds, podFields, storage = { type: 'ephemeral' } }: RememberedPool,
  controllerIds: ReadonlySet<number>,
): PoolPlan {
  const roles: NodeRole[] = []
  if (nodeIds.some((id) => controllerIds.has(id))) roles.push('controller')
  if (brokerIds.length > 0) roles.push('broker')
  return {
    name,
    resource: undefined,
    spec: { ...podFields, replicas: 0, roles, storage },
    nodeIds: [],
  }
}

/** Returns those of the given nodes that the node pool removes, or takes the given role from. */
function leaving({ nodeIds, spec }: PoolPlan, role: NodeRole, ids: readonly number[]): number[] {
  return ids.filter((id) => !spec.roles.includes(role) || !nodeIds.includes(id))
}

/**
 * Returns a copy of the pool's plan in which the given nodes keep the given role, even if the pool's spec removes
 * them.
 */
function keeping(pool: PoolPlan, role: NodeRole, ids: readonly number[]): PoolPlan {
  if (leaving(pool, role, ids).length === 0) return pool
  const nodeIds = [...new Set([...pool.nodeIds, ...ids])].sort((one, other) => one - other)
  const roles = [...new Set([...pool.spec.roles, role])]
  return { ...pool, nodeIds, spec: { ...pool.spec, roles, replicas: nodeIds.length } }
}

/**
 * Limits a node pool's plan to the given controllers, to postpone adding new ones. If one of the pool's current
 * brokers would become a controller, the pool keeps only the broker role instead.
 */
function withOnly(
  pool: PoolPlan,
  controllerIds: ReadonlySet<number>,
  brokerIds: readonly number[],
): PoolPlan {
  const { spec } = pool
  if (!spec.roles.includes('controller')) return pool
  if (brokerIds.some((id) => !controllerIds.has(id))) {
    return { ...pool, spec: { ...spec, roles: ['broker'] } }
  }
  const nodeIds = pool.nodeIds.filter((id) => controllerIds.has(id))
  return { ...pool, nodeIds, spec: { ...spec, replicas: nodeIds.length } }
}

function warnOfBrokers(
  { name }: PoolPlan,
  staying: readonly number[],
  doubt: string | undefined,
  warn: Warn,
): void {
  if (staying.length === 0) return
  const ids = staying.join(', ')
  const why =
    doubt === undefined
      ? `they still host partitions: ${ids}. Wait until the partitions are reassigned`
      : `they may still host partitions: ${ids}. ${doubt} Wait until the cluster responds`
  warn({
    reason: 'ScaleDownPreventionCheck',
    message:
      `Brokers of pool ${name} are not removed because ${why}, or discard their replicas by annotating the ` +
      `Kafka with ${annotation.skipScaleDownCheck}=true.`,
  })
}
