export * from './estimate-bytes.ts'
export * from './growth-limit.ts'
export * from './ids.ts'
export * from './canonical-ip.ts'
export * from './ip-network.ts'
export * from './errors.ts'
export * from './result.ts'
export * from './completion.ts'
export * from './backoff.ts'
export * from './wait-at-most.ts'
export * from './wakeup.ts'
export * from './concurrency.ts'
export * from './admission.ts'
export * from './piece.ts'
export * from './copy-bytes.ts'
export * from './inline-io-budget.ts'
export * from './memory.ts'
export * from './memory-arena.ts'
export * from './memory-budget.ts'
export * from './memory-pool.ts'
export * from './time-slice.ts'
export * from './turn-queue.ts'
export * from './wheel.ts'
export * from './logger.ts'
export * from './plain-logger.ts'
export * from './entry-logger.ts'
export * from './named-loggers.ts'
export * from './log-throttle.ts'
export * from './metrics.ts'
export * from './microtask.ts'
export { LogLinearHistogram } from './histogram.ts'
export * from './metrics-registry.ts'
export {
  keysWithTrailingComment,
  parseProperties,
  propertyText,
  splitList,
  unescapeProperty,
  withPrefix,
} from './properties.ts'
export { labelText, numberText } from './prometheus-text.ts'
export { escapeControls, escapeUnprintable } from './log-text.ts'
export { nearestName } from './nearest-name.ts'
export { KAFKA_VERSION, METADATA_VERSION_NAMES, SAMSA_VERSION } from './versions.ts'
export { isoTime } from './time-text.ts'
export { uniformInteger, v4UuidText } from './doors/random-values.ts'
export * from './doors/clock.ts'
export * from './doors/random.ts'
export * from './doors/disk.ts'
export * from './doors/disk-writes.ts'
export * from './doors/net.ts'
export type * from './doors/net-thread-port.ts'
export type * from './doors/tls.ts'
export * from './doors/https.ts'
export * from './doors/compute.ts'
export * from './doors/doors.ts'
export { decodeTextFile } from './text-file.ts'
export * from './json.ts'
export * from './java-hash.ts'
export {
  durationUnitMs,
  formatCount,
  formatDuration,
  formatList,
  formatSize,
} from './format-amounts.ts'
