import type { ClusterPlan } from '../model/plan.ts'
import { featureLevelOf, metadataVersionOf } from '../model/versions.ts'
import { type QueryCluster, brokersOf } from './query-cluster.ts'
import type { ClusterPass, PassWait } from './cluster-pass.ts'
import { rejectionReasonOf } from './live-configs.ts'

const FEATURE = 'metadata.version'

/**
 * Updates `metadata.version`. Must run only after all nodes use the new image, because an older release may not
 * support the new level.
 */
export async function updateMetadataVersion(
  { findings }: ClusterPass,
  plan: ClusterPlan,
  queryCluster: QueryCluster,
): Promise<PassWait | undefined> {
  const wanted = featureLevelOf(plan.metadataVersion)
  const response = await queryCluster(brokersOf(plan), async (admin) => {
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
          `Cannot update ${FEATURE} from ${present} to ${plan.metadataVersion}: ${rejectionReasonOf(error)}. To ` +
          `keep the current version, set spec.kafka.metadataVersion to ${present}.`,
      })
      return level
    }
  })
  if (!response.ok) return { message: response.failure.message, isPolled: true }
  findings.metadataVersion = metadataVersionOf(response.value)
  return undefined
}
