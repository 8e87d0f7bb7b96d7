import type { ClusterPlan } from '../model/plan.ts'
import { featureLevelOf, metadataVersionOf } from '../model/versions.ts'
import { type Ask, brokersOf } from './ask-cluster.ts'
import type { ClusterPass, Wait } from './cluster-pass.ts'
import { reasonOf } from './live-configs.ts'

const FEATURE = 'metadata.version'

/** Only once all nodes run the new image: an older one may not be able to read the new level. */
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
          `${FEATURE} stays at ${present}, and does not move to ${plan.metadataVersion}: ${reasonOf(error)}. ` +
          `Write ${present} into spec.kafka.metadataVersion to keep it.`,
      })
      return level
    }
  })
  if (!answer.ok) return { message: answer.failure.message, isPolled: true }
  findings.metadataVersion = metadataVersionOf(answer.value)
  return undefined
}
