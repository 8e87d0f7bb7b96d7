/** What the `samsa tier` commands use. They have their own script, so a node loads none of this. */
export {
  type Capability,
  type OptionalFeature,
  probeStore,
  withRetryGuard,
} from '@samsa/object-store'
export { readStoreConfig, storePropertiesOf } from '@samsa/object-store/config'
export { checkStore, type CheckResult } from '../check/check-store.ts'
export {
  listStoredTopics,
  listTopicsWithObjects,
  type StoredTopic,
} from '../restore/list-source.ts'
export {
  hasChanges,
  type PartitionRepair,
  planRepair,
  type RepairPlan,
} from '../check/plan-repair.ts'
export { repairStore } from '../check/repair-store.ts'
export {
  planRestore,
  readSourceTopic,
  type RestorePlan,
  type SourceTopic,
} from '../restore/plan.ts'
export { groupsToRestore, topicToRestore } from '../restore/to-restore.ts'
export type { SegmentStore } from '../segments/index.ts'
export { openSegmentStore } from './open-store.ts'
