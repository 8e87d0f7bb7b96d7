/** The pools, without the changes that the cluster is not ready for. */
import { annotation } from '../resources/labels.ts'
import type { NodePoolSpec } from '../resources/node-pool.ts'
import type { ClusterInput, PoolPlan, Warn } from './plan.ts'
import { nodeIdIn, type Remembered, type RememberedPool } from './remembered-pools.ts'

type Role = NodePoolSpec['roles'][number]

/** A deleted pool is among them while its set has pods, which so go as those of a pool that shrinks do. */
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

/** With the roles that it had, so that its pods stay as they are. */
function deletedPool(
  name: string,
  { nodeIds, brokerIds, podFields, storage = { type: 'ephemeral' } }: RememberedPool,
  controllerIds: ReadonlySet<number>,
): PoolPlan {
  const roles: Role[] = []
  if (nodeIds.some((id) => controllerIds.has(id))) roles.push('controller')
  if (brokerIds.length > 0) roles.push('broker')
  return {
    name,
    resource: undefined,
    spec: { ...podFields, replicas: 0, roles, storage },
    nodeIds: [],
  }
}

/** Those of `ids` that the pool does not have in that role. */
function leaving({ nodeIds, spec }: PoolPlan, role: Role, ids: readonly number[]): number[] {
  return ids.filter((id) => !spec.roles.includes(role) || !nodeIds.includes(id))
}

/** Undoes what would take `ids` or their role away. */
function keeping(pool: PoolPlan, role: Role, ids: readonly number[]): PoolPlan {
  if (leaving(pool, role, ids).length === 0) return pool
  const nodeIds = [...new Set([...pool.nodeIds, ...ids])].sort((one, other) => one - other)
  const roles = [...new Set([...pool.spec.roles, role])]
  return { ...pool, nodeIds, spec: { ...pool.spec, roles, replicas: nodeIds.length } }
}

/** Undoes what would make controllers besides `controllerIds`. `brokerIds` are the brokers that the pool has now. */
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
      ? `they have partitions: ${ids}. Wait until those have moved`
      : `they may have partitions: ${ids}. ${doubt} Wait until the cluster answers`
  warn({
    reason: 'ScaleDownPreventionCheck',
    message:
      `Brokers of the pool ${name} stay because ${why}, ` +
      `or give them up with the annotation ${annotation.skipScaleDownCheck}=true on the Kafka.`,
  })
}
