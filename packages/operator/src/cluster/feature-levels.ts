import { upgradeLevels } from '@samsa/config'
import type { ClusterPlan } from '../model/plan.ts'
import { featureLevelOf, metadataVersionOf } from '../model/versions.ts'
import { annotation } from '../resources/labels.ts'
import type { StrimziPodSet } from '../resources/pod-set.ts'
import { type QueryCluster, brokersOf } from './query-cluster.ts'
import type { ClusterAdmin, ClusterPass, PassWait } from './cluster-pass.ts'
import { rejectionReasonOf } from './live-configs.ts'
import { loadStoredState } from './stored-state.ts'

const FEATURE = 'metadata.version'

/** The highest level that each feature has ever had in the cluster, by feature name. */
type ReachedLevels = Readonly<Record<string, number>>

/**
 * Updates `metadata.version`, then raises the other features to their levels for that version. Must run only after
 * all nodes use the new container image, because an older release may not support the new levels.
 */
export async function updateFeatureLevels(
  pass: ClusterPass,
  plan: ClusterPlan,
  sets: readonly StrimziPodSet[],
  queryCluster: QueryCluster,
): Promise<PassWait | undefined> {
  const stored = await loadStoredState<ReachedLevels>(
    pass,
    plan,
    sets,
    annotation.featureLevels,
    {},
  )
  const response = await queryCluster(brokersOf(plan), async (admin) => {
    const features = await admin.describeFeatures()
    const before = features.find(({ name }) => name === FEATURE)?.level ?? 0
    const level = await updateMetadataVersion(pass, plan, admin, before)
    const targets = upgradeLevels(Math.min(level, featureLevelOf(plan.metadataVersion)))
    const reached = { ...stored.found }
    for (const { name, level: current, levelMax } of features) {
      const wanted = targets.get(name)
      // Leave a feature alone if its level is lower than it once was, because an administrator has downgraded it.
      if (wanted === undefined || current < (reached[name] ?? 0)) continue
      // Raise the feature only if the nodes support the new level. They may not if `spec.kafka.image` pins an older
      // release.
      const isDue = current < wanted && wanted <= levelMax
      reached[name] = isDue && (await raiseFeature(pass, admin, name, wanted)) ? wanted : current
    }
    return { level, reached }
  })
  if (!response.ok) return { message: response.failure.message, isPolled: true }
  pass.findings.metadataVersion = metadataVersionOf(response.value.level)
  await stored.write(response.value.reached)
  return undefined
}

/** Updates `metadata.version` and returns the resulting level, which is unchanged if the cluster rejects the update. */
async function updateMetadataVersion(
  { findings }: ClusterPass,
  plan: ClusterPlan,
  admin: ClusterAdmin,
  level: number,
): Promise<number> {
  const wanted = featureLevelOf(plan.metadataVersion)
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
}

/** Raises a feature's level, and returns whether the cluster accepted the update. */
async function raiseFeature(
  { findings }: ClusterPass,
  admin: ClusterAdmin,
  name: string,
  level: number,
): Promise<boolean> {
  try {
    await admin.updateFeatures([{ name, level }])
    return true
  } catch (error) {
    findings.warnings.push({
      reason: 'FeatureUpdateFailed',
      message: `Cannot raise ${name} to ${level}: ${rejectionReasonOf(error)}. The operator keeps trying.`,
    })
    findings.isHeldBack = true
    return false
  }
}
