/** Ways in which readers of Kafka batches deviate from the compression formats' specifications. */
export interface DecodingRules {
  /** Clients of message format 0 wrote a wrong checksum into lz4 headers (KAFKA-3160). */
  readonly checksLz4Header: boolean
  /** Apache Kafka skips the content size and checksum of an lz4 frame; the batch CRC covers the data anyway. */
  readonly checksLz4Content: boolean
  /** Apache Kafka rejects lz4 frames with linked (dependent) blocks. */
  readonly acceptsLz4LinkedBlocks: boolean
  /**
   * The lz4 format lets a reader reject a block with a back-reference near its end. Java nearly always does if
   * fewer than five literals follow it, or if it starts less than 12 bytes before the frame's maximum block size.
   */
  readonly checksLz4BlockEnd: boolean
  /** Java treats a truncated zstd frame that follows a complete one as the end of the data. */
  readonly endsAtTruncatedZstdFrame: boolean
  /** Whether gzip data may have several members, and zstd data several frames. Producers write only one. */
  readonly acceptsSeveralStreams: boolean
}

/** Strict decoding rules, exactly as the compression formats specify. */
export const FORMAT_RULES: DecodingRules = Object.freeze({
  checksLz4Header: true,
  checksLz4Content: true,
  acceptsLz4LinkedBlocks: true,
  checksLz4BlockEnd: false,
  endsAtTruncatedZstdFrame: false,
  acceptsSeveralStreams: true,
})

/** Decompression rules that accept the same data as Apache Kafka's brokers and consumers. */
export const KAFKA_RULES: DecodingRules = Object.freeze({
  checksLz4Header: true,
  checksLz4Content: false,
  acceptsLz4LinkedBlocks: false,
  checksLz4BlockEnd: true,
  endsAtTruncatedZstdFrame: true,
  acceptsSeveralStreams: true,
})

/**
 * Decompression rules for stored batches: accept everything that Apache Kafka reads, plus any lz4 frame that can be
 * decoded.
 */
export const STORED_RULES: DecodingRules = Object.freeze({
  ...KAFKA_RULES,
  acceptsLz4LinkedBlocks: true,
  checksLz4BlockEnd: false,
})

/** Decompression rules for message format 0. */
export const MAGIC_0_RULES: DecodingRules = Object.freeze({
  ...STORED_RULES,
  checksLz4Header: false,
})
