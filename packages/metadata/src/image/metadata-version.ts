/**
 * Behavior that depends on `metadata.version` (Kafka's MetadataVersion). Levels 7 (3.3-IV3) to 33 (4.4-IV2) are
 * supported, and each includes the features of lower levels.
 */
export const METADATA_VERSION_MIN = 7
export const METADATA_VERSION_MAX = 33

/** The `metadata.version` levels that introduced each feature. The levels in between changed only request formats. */
const INTER_BROKER_MIGRATION = 8
const SCRAM = 11
const NO_EPOCH_BUMP_ON_ISR_SHRINK = 12
const METADATA_TRANSACTIONS = 13
const DELEGATION_TOKENS = 14
const CONTROLLER_REGISTRATION = 15
const DIRECTORY_ASSIGNMENT = 17
export const ELIGIBLE_LEADER_REPLICAS = 23
const CORDONED_DIRECTORIES = 30
const ACL_NETWORKS = 32
const CONTROLLER_UNREGISTRATION = 33

/** The `metadata.version` levels that added record types or fields, or changed a field's meaning. */
const NEW_METADATA: readonly number[] = [8, 11, 13, 14, 15, 17, 23, 30, 32, 33]

/** Whether a downgrade between these two `metadata.version` levels could lose metadata. */
export const losesMetadata = (from: number, to: number): boolean =>
  NEW_METADATA.some((level) => level <= from && level > to)

export const hasScram = (level: number): boolean => level >= SCRAM
export const hasDelegationTokens = (level: number): boolean => level >= DELEGATION_TOKENS
export const hasMetadataTransactions = (level: number): boolean => level >= METADATA_TRANSACTIONS
export const hasControllerRegistration = (level: number): boolean =>
  level >= CONTROLLER_REGISTRATION
export const hasDirectoryAssignment = (level: number): boolean => level >= DIRECTORY_ASSIGNMENT
export const hasEligibleLeaderReplicas = (level: number): boolean =>
  level >= ELIGIBLE_LEADER_REPLICAS
export const hasCordonedDirectories = (level: number): boolean => level >= CORDONED_DIRECTORIES
export const hasAclNetworks = (level: number): boolean => level >= ACL_NETWORKS
export const hasControllerUnregistration = (level: number): boolean =>
  level >= CONTROLLER_UNREGISTRATION
/**
 * Whether an ISR shrink must bump the leader epoch. At old `metadata.version` levels, brokers miss the shrink
 * otherwise (KAFKA-15021).
 */
export const bumpsLeaderEpochOnIsrShrink = (level: number): boolean =>
  level < NO_EPOCH_BUMP_ON_ISR_SHRINK

/** Returns the RegisterBrokerRecord version to write at the given `metadata.version` level. */
export function registerBrokerRecordVersion(level: number): number {
  if (level >= CORDONED_DIRECTORIES) return 4
  if (level >= DIRECTORY_ASSIGNMENT) return 3
  return level >= INTER_BROKER_MIGRATION ? 2 : 1
}

/** Returns the PartitionRecord and PartitionChangeRecord version to write at the given `metadata.version` level. */
export function partitionRecordVersion(level: number): number {
  if (level >= ELIGIBLE_LEADER_REPLICAS) return 2
  return level >= DIRECTORY_ASSIGNMENT ? 1 : 0
}
