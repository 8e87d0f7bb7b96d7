import type { ClusterPlan } from '../model/plan.ts'
import { featureLevelOf, metadataVersionOf } from '../model/versions.ts'
import { type Ask, brokersOf } from './ask-cluster.ts'
import type { ClusterPass, Wait } from './cluster-pass.ts'
import { reasonOf } from './live-configs.ts'

const FEATURE = 'metadata.version'

/**
 * Updates `metadata.version`. Must run only after all nodes use the new image, because an older release may not
 * support the new level.
 */
export async function moveMetadataVersion(
  { findings }: ClusterPass,
  plan: ClusterPlan,
  ask: Ask,
): Promise<Wait | undefined> {
  const wanted = featureLevelOf(plan.metadataVersion)
  const answer = await ask(brokersOf(plan), async (admin) => {
    const level = (await admin.describeFeatures()).find(({ name }) => name === FEATURE)?.level ?? 0
    if (level === wanted) return level
    try {
      await admin.updateFeatures([{ name: FEATURE, level: wanted, isDowngrade: wanted < level }])
      return wanted
    } catch (error) {
      const present = metadataVersionOf(level)
      findings.warnings.push({
        reason: 'MetadataUpdateFailed',
        message:
          `Cannot update ${FEATURE} from ${present} to ${plan.metadataVersion}: ${reasonOf(error)}. To ` +
          `keep the current version, set spec.kafka.metadataVersion to ${present}.`,
      })
      return level
    }
  })
  if (!answer.ok) return { message: answer.failure.message, isPolled: true }
  findings.metadataVersion = metadataVersionOf(answer.value)
  return undefined
}
