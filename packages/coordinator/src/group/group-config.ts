import { CONSUMER_OFFSETS } from '@samsa/protocol'
import type { NodeConfig } from '@samsa/config'
import { batchBytesMaxOf } from '../runtime/batch-parts.ts'
import type { GroupSettings } from './classic/effects.ts'

const MINUTE_MS = 60_000

/** Live view of the configs that the group coordinator uses. */
export class GroupConfig implements GroupSettings {
  readonly #config: NodeConfig

  constructor(config: NodeConfig) {
    this.#config = config
  }

  get initialRebalanceDelayMs(): number {
    return Math.max(this.#config.number('group.initial.rebalance.delay.ms'), 0)
  }

  get groupSizeMax(): number {
    return this.#config.number('group.max.size')
  }

  get sessionTimeoutMsMin(): number {
    return this.#config.number('group.min.session.timeout.ms')
  }

  get sessionTimeoutMsMax(): number {
    return this.#config.number('group.max.session.timeout.ms')
  }

  get offsetMetadataCharactersMax(): number {
    return this.#config.number('offset.metadata.max.bytes')
  }

  get offsetsRetentionMs(): number {
    return this.#config.number('offsets.retention.minutes') * MINUTE_MS
  }

  get retentionCheckMs(): number {
    return this.#config.number('offsets.retention.check.interval.ms')
  }

  get commitTimeoutMs(): number {
    return this.#config.number('offsets.commit.timeout.ms')
  }

  get loadReadBytesMax(): number {
    return this.#config.number('offsets.load.buffer.size')
  }

  /** The compression codec id, as stored in a batch header. */
  get topicCodec(): number {
    return this.#config.number('offsets.topic.compression.codec')
  }

  /** Partition count for creating `__consumer_offsets`. An existing topic keeps its own count. */
  get topicPartitions(): number {
    return this.#config.number('offsets.topic.num.partitions')
  }

  get batchBytesMax(): number {
    return batchBytesMaxOf(this.#config.topics.of(CONSUMER_OFFSETS))
  }
}
