import { FeatureLevelError, MetadataVersionError } from './errors.ts'
import type { FeaturesImage, MetadataImage } from './image.ts'
import {
  ELIGIBLE_LEADER_REPLICAS,
  METADATA_VERSION_MAX,
  METADATA_VERSION_MIN,
} from './metadata-version.ts'

export const METADATA_VERSION = 'metadata.version'
export const KRAFT_VERSION = 'kraft.version'
export const ELIGIBLE_LEADER_REPLICAS_VERSION = 'eligible.leader.replicas.version'

/** `metadata.version` 4.1-IV0. */
const NEW_CLUSTERS_HAVE_ELIGIBLE_LEADER_REPLICAS = 26

export interface FeatureRange {
  readonly name: string
  readonly min: number
  readonly max: number
}

/**
 * The features that this release supports, as ApiVersions lists them. A
 * feature whose levels above 0 are not finished is not here (group.version, transaction.version,
 * share.version, streams.version).
 */
export const supportedFeatures: readonly FeatureRange[] = [
  { name: ELIGIBLE_LEADER_REPLICAS_VERSION, min: 0, max: 1 },
  { name: KRAFT_VERSION, min: 0, max: 1 },
  { name: METADATA_VERSION, min: METADATA_VERSION_MIN, max: METADATA_VERSION_MAX },
]

/**
 * Marks a node that takes part in unclean recovery. It is never finalized and not in ApiVersions; Apache
 * Kafka stores features that it does not know with a registration.
 */
export const UNCLEAN_RECOVERY = 'samsa.unclean.recovery'

/** The features that brokers and controllers register with. */
export const registeredFeatures: readonly FeatureRange[] = [
  ...supportedFeatures,
  { name: UNCLEAN_RECOVERY, min: 0, max: 1 },
]

/** Of Kafka 4.3, besides `metadata.version`. */
export const knownFeatures: readonly string[] = [
  KRAFT_VERSION,
  'transaction.version',
  'group.version',
  ELIGIBLE_LEADER_REPLICAS_VERSION,
  'share.version',
  'streams.version',
]

/** Levels that a new cluster of that `metadata.version` begins with, as Apache Kafka's has them. */
export function defaultLevels(metadataVersion: number): ReadonlyMap<string, number> {
  const isEligible = metadataVersion >= NEW_CLUSTERS_HAVE_ELIGIBLE_LEADER_REPLICAS
  return new Map(isEligible ? [[ELIGIBLE_LEADER_REPLICAS_VERSION, 1]] : [])
}

/**
 * Throws `FeatureLevelError` for a finalized level that this release does not support, unless
 * `tolerates`, and `MetadataVersionError` for a `metadata.version` it cannot read whatever is set.
 */
export function checkFeatures(features: FeaturesImage, tolerates: boolean): void {
  for (const [name, level] of features.levels) {
    const { min, max } = supportedFeatures.find((range) => range.name === name) ?? NOT_SUPPORTED
    if (level >= min && level <= max) continue
    if (name === METADATA_VERSION) throw new MetadataVersionError(level, min, max)
    if (!tolerates) throw new FeatureLevelError(name, level, min, max)
  }
}

const NOT_SUPPORTED: { readonly min: number; readonly max: number } = { min: 0, max: 0 }

/** Why a feature cannot have the level at that `metadata.version`, in Kafka's words; null when it can. */
export function dependencyComplaint(
  feature: string,
  level: number,
  metadataVersion: number,
): string | null {
  const isTurnedOn = feature === ELIGIBLE_LEADER_REPLICAS_VERSION && level > 0
  if (!isTurnedOn || metadataVersion >= ELIGIBLE_LEADER_REPLICAS) return null
  const needed = `${METADATA_VERSION} level ${ELIGIBLE_LEADER_REPLICAS}`
  return `${feature} could not be set to ${level} because it depends on ${needed}`
}

/** KIP-966: partitions keep replicas that may lead although the ISR has lost them. */
export function usesEligibleLeaderReplicas(features: FeaturesImage): boolean {
  return (features.levels.get(ELIGIBLE_LEADER_REPLICAS_VERSION) ?? 0) > 0
}

/** The levels that the cluster runs at, and the offset of the metadata log that they are as of. */
export function finalizedFeaturesOf({ offset, features }: MetadataImage): {
  readonly epoch: number
  readonly levels: ReadonlyMap<string, number>
} {
  return { epoch: offset, levels: features.levels }
}
