export { readStoreConfig, storePropertiesOf } from '../segments/index.ts'
export { openSegmentStore } from './open-store.ts'
export { startRemoteLogManager } from '../tasks/manager.ts'
export { openTier } from './open-tier.ts'
