/**
 * What `metadata.version` decides. Levels 7 (3.3-IV3) to 30 (4.3-IV0) are read and written; each level
 * keeps what the lower ones brought. Kafka's MetadataVersion.
 */
export const METADATA_VERSION_MIN = 7
export const METADATA_VERSION_MAX = 30

/** First levels with something new; those between them changed requests only. */
const INTER_BROKER_MIGRATION = 8
const SCRAM = 11
const NO_EPOCH_BUMP_ON_ISR_SHRINK = 12
const METADATA_TRANSACTIONS = 13
const DELEGATION_TOKENS = 14
const CONTROLLER_REGISTRATION = 15
const DIRECTORY_ASSIGNMENT = 17
export const ELIGIBLE_LEADER_REPLICAS = 23
const CORDONED_DIRECTORIES = 30

/** Levels that brought new records, or new fields in them. */
const NEW_METADATA: readonly number[] = [8, 11, 13, 14, 15, 17, 23, 30]

/** Whether a log of level `from` may hold what level `to`, a lower one, does not know. */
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
/** KAFKA-15021: brokers of those levels miss an ISR that shrinks within one leader epoch. */
export const bumpsLeaderEpochOnIsrShrink = (level: number): boolean =>
  level < NO_EPOCH_BUMP_ON_ISR_SHRINK

/** Version that a RegisterBrokerRecord is written in. */
export function registerBrokerRecordVersion(level: number): number {
  if (level >= CORDONED_DIRECTORIES) return 4
  if (level >= DIRECTORY_ASSIGNMENT) return 3
  return level >= INTER_BROKER_MIGRATION ? 2 : 1
}

/** Version that PartitionRecord and PartitionChangeRecord are written in. */
export function partitionRecordVersion(level: number): number {
  if (level >= ELIGIBLE_LEADER_REPLICAS) return 2
  return level >= DIRECTORY_ASSIGNMENT ? 1 : 0
}
