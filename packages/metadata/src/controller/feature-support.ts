import type { NodeId } from '@samsa/base'
import { type FeatureRange, supportedFeatures } from '../image/features.ts'
import type { MetadataImage } from '../image/image.ts'
import { hasControllerRegistration } from '../image/metadata-version.ts'

const NOT_SUPPORTED = { min: 0, max: 0 } as const

/** Who of the cluster cannot have a feature at a level, in Kafka's words; null when all can. */
export function levelComplaint(
  { cluster }: MetadataImage,
  nodeId: NodeId,
  feature: string,
  level: number,
): string | null {
  const local = complaintOf(`Local controller ${nodeId}`, supportedFeatures, feature, level)
  if (local !== null) return local
  for (const { id, features } of cluster.brokers.values()) {
    const complaint = complaintOf(`Broker ${id}`, features, feature, level)
    if (complaint !== null) return complaint
  }
  for (const { id, features } of cluster.controllers.values()) {
    const complaint =
      id === nodeId ? null : complaintOf(`Controller ${id}`, features, feature, level)
    if (complaint !== null) return complaint
  }
  return null
}

/** Names another voter that has never registered; null when all have, or controllers do not register yet. */
export function unregisteredComplaint(
  { cluster, features }: MetadataImage,
  nodeId: NodeId,
  voterIds: readonly NodeId[],
): string | null {
  if (!hasControllerRegistration(features.metadataVersion)) return null
  const absent = voterIds.find((id) => id !== nodeId && !cluster.controllers.has(id))
  if (absent === undefined) return null
  return `Controller ${absent} has not registered, so its supported features are unknown: start it and ask again.`
}

function complaintOf(
  who: string,
  features: readonly FeatureRange[],
  feature: string,
  level: number,
): string | null {
  const { min, max } = features.find(({ name }) => name === feature) ?? NOT_SUPPORTED
  if (level >= min && level <= max) return null
  if (max === 0) return `${who} does not support this feature.`
  return `${who} only supports versions ${min}-${max}`
}
