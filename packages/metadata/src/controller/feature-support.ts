import type { NodeId } from '@samsa/base'
import { type FeatureRange, supportedFeatures } from '../image/features.ts'
import type { MetadataImage } from '../image/image.ts'
import {
  hasControllerRegistration,
  hasControllerUnregistration,
} from '../image/metadata-version.ts'

const NOT_SUPPORTED = { min: 0, max: 0 } as const

/** Returns Kafka's error message if a broker or controller does not support the feature level, else null. */
export function checkLevelSupported(
  { cluster }: MetadataImage,
  nodeId: NodeId,
  feature: string,
  level: number,
  ignoredControllers: readonly NodeId[] = [],
): string | null {
  const local = checkNodeSupport(`Local controller ${nodeId}`, supportedFeatures, feature, level)
  if (local !== null) return local
  for (const { id, features } of cluster.brokers.values()) {
    const problem = checkNodeSupport(`Broker ${id}`, features, feature, level)
    if (problem !== null) return problem
  }
  for (const { id, features } of cluster.controllers.values()) {
    if (id === nodeId || ignoredControllers.includes(id)) continue
    const problem = checkNodeSupport(`Controller ${id}`, features, feature, level)
    if (problem !== null) return problem
  }
  return null
}

/**
 * Finds the controllers that have left the cluster but cannot be unregistered yet. Unregistering needs
 * `metadata.version` 33, so a controller that left with an older release would block that upgrade for ever.
 */
export function findDepartedControllers(
  { cluster, features }: MetadataImage,
  voterIds: readonly NodeId[],
  observerIds: readonly NodeId[],
): NodeId[] {
  if (hasControllerUnregistration(features.metadataVersion)) return []
  // A former controller may run on as a broker, whose own registration has its current features.
  const running = observerIds.filter((id) => !cluster.brokers.has(id))
  return [...cluster.controllers.keys()].filter(
    (id) => !voterIds.includes(id) && !running.includes(id),
  )
}

/**
 * Returns an error message if some other KRaft voter has never registered as a controller, else null. Always null
 * if the `metadata.version` is too old for controllers to register.
 */
export function checkVotersRegistered(
  { cluster, features }: MetadataImage,
  nodeId: NodeId,
  voterIds: readonly NodeId[],
): string | null {
  if (!hasControllerRegistration(features.metadataVersion)) return null
  const absent = voterIds.find((id) => id !== nodeId && !cluster.controllers.has(id))
  if (absent === undefined) return null
  return `Controller ${absent} has not registered, so its supported features are unknown. Start it and try again.`
}

function checkNodeSupport(
  nodeLabel: string,
  features: readonly FeatureRange[],
  feature: string,
  level: number,
): string | null {
  const { min, max } = features.find(({ name }) => name === feature) ?? NOT_SUPPORTED
  if (level >= min && level <= max) return null
  if (max === 0) return `${nodeLabel} does not support this feature.`
  return `${nodeLabel} only supports versions ${min}-${max}`
}
