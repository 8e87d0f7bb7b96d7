/** Every cluster begins with static voters, and is given `kraft.version` 1 once it runs (ADR 0022). */
import type { ClusterPlan, NodePlan } from '../../model/plan.ts'
import { keepsMetadata } from '../../model/volumes.ts'
import { type Ask, brokersOf } from '../ask-cluster.ts'
import type { ClusterAdmin, ClusterPass, Plans, Wait } from '../cluster-pass.ts'
import { reasonOf } from '../live-configs.ts'

const FEATURE = 'kraft.version'

export async function isQuorumDynamic(admin: ClusterAdmin): Promise<boolean> {
  return (await admin.describeFeatures()).some(({ name, level }) => name === FEATURE && level > 0)
}

export function controllersOf({ nodes }: ClusterPlan): NodePlan[] {
  return nodes.filter(({ isController }) => isController)
}

/**
 * Only once all nodes run the new image. Static voters get over the loss of any disks but the last, dynamic ones only
 * over that of a minority: so controllers on ephemeral storage stay static, and two until they are to change.
 */
export async function makeQuorumDynamic(
  { context, findings }: ClusterPass,
  { plan, wanted }: Plans,
  ask: Ask,
): Promise<Wait | undefined> {
  const controllers = controllersOf(plan)
  const idsOf = (nodes: readonly NodePlan[]): string => nodes.map(({ id }) => id).join()
  const isNeeded = idsOf(controllers) !== idsOf(controllersOf(wanted))
  if (controllers.some(({ pool }) => !keepsMetadata(pool.spec.storage))) return undefined
  if (controllers.length === 2 && !isNeeded) return undefined
  const answer = await ask(brokersOf(plan), async (admin) => {
    if (await isQuorumDynamic(admin)) return undefined
    const refusal = await admin
      .updateFeatures([{ name: FEATURE, level: 1 }])
      .then(() => undefined, reasonOf)
    if (refusal !== undefined) {
      findings.isHeldBack = true
      return `The controllers cannot change until ${FEATURE} is 1: ${refusal}.`
    }
    const resource = `${plan.namespace}/${plan.name}`
    context.logger.log('info', 'made the quorum dynamic', { resource })
    return 'The controllers are about to change.'
  })
  if (!answer.ok) return { message: answer.failure.message, isPolled: true }
  return isNeeded && answer.value !== undefined
    ? { message: answer.value, isPolled: true }
    : undefined
}
