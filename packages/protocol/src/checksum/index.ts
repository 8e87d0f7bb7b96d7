export {
  crc32cOfRanges,
  createChecksum,
  NATIVE_CRC_BYTES_MIN,
  WASM_CRC_AFTER_BYTES,
  type Checksum,
  type ChecksumOptions,
  type NativeCrc32c,
} from './checksum.ts'
export { supportsWasmCrc32c, WASM_CRC_BYTES_MIN } from './wasm-crc32c.ts'
export { murmur2, partitionForKey } from './murmur2.ts'
export { javaHash } from '@samsa/base'
export { partitionForGroup, shareCoordinatorKey } from './java-hash.ts'
export { xxh32, Xxh32 } from './xxh32.ts'
export { xxh3 } from './xxh3.ts'
export { topicHash, groupMetadataHash, type HashedTopic } from './topic-hash.ts'
