import type { Warn } from '../model/plan.ts'
import type { KafkaClusterSpec } from '../resources/kafka.ts'
import { quotaKeys } from '../resources/quota-keys.ts'
import type { ClusterAdmin } from './cluster-pass.ts'
import { rejectionReasonOf } from './live-configs.ts'

const DEFAULT_USER = { user: null } as const

/**
 * Sets the default user quotas to `spec.kafka.quotas`, or removes them. Returns whether operator-managed quotas
 * remain.
 */
export async function applyDefaultQuotas(
  admin: ClusterAdmin,
  { quotas }: KafkaClusterSpec,
  warn: Warn,
): Promise<boolean> {
  const given = quotas?.type === 'kafka' ? quotas : undefined
  const [found] = await admin.describeClientQuotas({ entity: DEFAULT_USER, isStrict: true })
  const differing = quotaKeys.filter(([field, key]) => given?.[field] !== found?.quotas[key])
  if (differing.length === 0) return given !== undefined
  const set = differing.flatMap(([field, key]) => {
    const value = given?.[field]
    return value === undefined ? [] : [[key, value] as const]
  })
  const remove = differing.filter(([field]) => given?.[field] === undefined).map(([, key]) => key)
  const change = { entity: DEFAULT_USER, set: Object.fromEntries(set), remove }
  const outcome = (await admin.alterClientQuotas([change]))[0]!
  if (outcome.ok) return given !== undefined
  warn({
    reason: 'QuotasRefused',
    message: `The cluster rejected spec.kafka.quotas: ${rejectionReasonOf(outcome.failure)}. Correct the quotas.`,
  })
  return true
}
