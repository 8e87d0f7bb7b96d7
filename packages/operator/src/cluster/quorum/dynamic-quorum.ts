/** Every cluster starts with a static quorum and is upgraded to `kraft.version` 1 once it is running (ADR 0022). */
import type { ClusterPlan, NodePlan } from '../../model/plan.ts'
import { keepsMetadata } from '../../model/volumes.ts'
import { type QueryCluster, brokersOf } from '../query-cluster.ts'
import type { ClusterAdmin, ClusterPass, Plans, PassWait } from '../cluster-pass.ts'
import { rejectionReasonOf } from '../live-configs.ts'

const FEATURE = 'kraft.version'

export async function isQuorumDynamic(admin: ClusterAdmin): Promise<boolean> {
  return (await admin.describeFeatures()).some(({ name, level }) => name === FEATURE && level > 0)
}

export function controllersOf({ nodes }: ClusterPlan): NodePlan[] {
  return nodes.filter(({ isController }) => isController)
}

/**
 * Upgrades the KRaft quorum from static to dynamic, once all nodes use the new container image.
 *
 * A static quorum survives losing all disks but one, whereas a dynamic quorum needs a majority of its disks.
 * Controllers on ephemeral storage therefore stay static, and a quorum of two stays static until its voters must
 * change.
 */
export async function makeQuorumDynamic(
  { context, findings }: ClusterPass,
  { plan, wanted }: Plans,
  queryCluster: QueryCluster,
): Promise<PassWait | undefined> {
  const controllers = controllersOf(plan)
  const idsOf = (nodes: readonly NodePlan[]): string => nodes.map(({ id }) => id).join()
  const isNeeded = idsOf(controllers) !== idsOf(controllersOf(wanted))
  if (controllers.some(({ pool }) => !keepsMetadata(pool.spec.storage))) return undefined
  if (controllers.length === 2 && !isNeeded) return undefined
  const response = await queryCluster(brokersOf(plan), async (admin) => {
    if (await isQuorumDynamic(admin)) return undefined
    const rejection = await admin
      .updateFeatures([{ name: FEATURE, level: 1 }])
      .then(() => undefined, rejectionReasonOf)
    if (rejection !== undefined) {
      findings.isHeldBack = true
      return `The controllers cannot change until ${FEATURE} is 1: ${rejection}.`
    }
    const resource = `${plan.namespace}/${plan.name}`
    context.logger.log('info', 'upgraded the quorum to dynamic', { resource })
    return 'The controllers are about to change.'
  })
  if (!response.ok) return { message: response.failure.message, isPolled: true }
  return isNeeded && response.value !== undefined
    ? { message: response.value, isPolled: true }
    : undefined
}
