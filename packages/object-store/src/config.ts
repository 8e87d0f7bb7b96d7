/** Tiered storage's settings for a store. Brokers, the CLI and the operator read them, without any I/O. */
export { StoreConfigError } from './config/key-reader.ts'
export * from './config/store-config.ts'
export { storePropertiesOf } from './config/store-url.ts'
