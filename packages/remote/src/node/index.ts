export { readStoreConfig, storePropertiesOf } from '../segments/index.ts'
export { openSegmentStore } from './open-store.ts'
export { openTier } from './open-tier.ts'
