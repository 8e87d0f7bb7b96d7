import {
  CODEC_OF_PRODUCER,
  codecOfName,
  CREATE_TIME,
  DEFAULT_APPEND_RULES,
  LOG_APPEND_TIME,
  type AppendRules,
} from '@samsa/protocol'
import type { CompressionSetting, TopicConfig } from '@samsa/config'

/**
 * First Produce version that may carry zstd (KIP-110). This is the only batch validation rule that depends on the
 * version.
 */
const ZSTD_PRODUCE_VERSION = 7

/** Derives the validation rules for client batches from a topic's config. */
function appendRulesOf(
  config: TopicConfig,
  partitionName: string,
  apiVersion: number,
): AppendRules {
  return {
    partitionName,
    apiVersion,
    messageBytesMax: config.maxMessageBytes,
    segmentBytes: config.log.segmentBytes,
    isCompacted: config.isCompacted,
    timestampType: config.timestampType === 'LogAppendTime' ? LOG_APPEND_TIME : CREATE_TIME,
    timestampBeforeMaxMs: config.timestampBeforeMaxMs,
    timestampAfterMaxMs: config.timestampAfterMaxMs,
    targetCodec: targetCodecOf(config.compressionType),
    compressionLevel: config.compressionLevel ?? undefined,
    decompressedRecordBytesMax: config.maxDecompressedMessageBytes,
    decompressedBytesMax: DEFAULT_APPEND_RULES.decompressedBytesMax,
  }
}

function targetCodecOf(setting: CompressionSetting): number {
  if (setting === 'producer') return CODEC_OF_PRODUCER
  return codecOfName(setting) ?? CODEC_OF_PRODUCER
}

/**
 * Caches a topic's append rules, and rebuilds them when its config object changes. They have the topic's name in place of a
 * partition's.
 */
export class AppendRulesCache {
  readonly #topic: string
  #config: TopicConfig | undefined
  #rules: AppendRules | undefined
  #rulesWithoutZstd: AppendRules | undefined

  constructor(topic: string) {
    this.#topic = topic
  }

  of(config: TopicConfig, apiVersion: number): AppendRules {
    if (config !== this.#config) {
      this.#config = config
      this.#rules = undefined
      this.#rulesWithoutZstd = undefined
    }
    if (apiVersion >= ZSTD_PRODUCE_VERSION) {
      this.#rules ??= appendRulesOf(config, this.#topic, apiVersion)
      return this.#rules
    }
    this.#rulesWithoutZstd ??= appendRulesOf(config, this.#topic, apiVersion)
    return this.#rulesWithoutZstd
  }
}
