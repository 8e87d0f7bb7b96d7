export * from './types.ts'
export { createSegmentStore, type SegmentStoreOptions } from './segment-store.ts'
export { readStoreConfig, type StoreConfig } from './store-config.ts'
export { storePropertiesOf } from './store-url.ts'
