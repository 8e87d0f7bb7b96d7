/** The broker's `log.cleaner.*` configs. They are read on every use, so changes apply immediately. */
export interface CleanerConfig {
  /** The `log.cleaner.enable` setting: whether logs are compacted in the background. */
  readonly isEnabled: boolean
  /** `log.cleaner.threads`: how many logs are cleaned concurrently. */
  readonly threads: number
  /** `log.cleaner.dedupe.buffer.size`: total memory for all offset maps. */
  readonly dedupeBufferBytes: number
  /** `log.cleaner.io.buffer.load.factor`: how full an offset map may get. */
  readonly loadFactor: number
  /** `log.cleaner.io.buffer.size`: total memory for the I/O buffers of all cleanings. */
  readonly ioBufferBytes: number
  /** `log.cleaner.io.max.bytes.per.second`: limit on the combined reads and writes of all cleanings. */
  readonly ioBytesPerSecondMax: number
  /** `log.cleaner.backoff.ms`: how long to sleep when there is nothing to clean. */
  readonly backoffMs: number
}

/** The log cleaner defaults of Apache Kafka 4.3.1. */
export const defaultCleanerConfig: CleanerConfig = {
  isEnabled: true,
  threads: 1,
  dedupeBufferBytes: 134_217_728,
  loadFactor: 0.9,
  ioBufferBytes: 524_288,
  ioBytesPerSecondMax: Number.MAX_VALUE,
  backoffMs: 15_000,
}
