import { assert, type LeaderEpoch, type Offset } from '@samsa/base'
import type { MetadataRecord } from '@samsa/raft'
import { SortedConfigsImage } from '../image/configs-image.ts'
import type { MetadataDelta, TopicsDelta } from '../image/delta.ts'
import { MetadataReplayError } from '../image/errors.ts'
import { KRAFT_VERSION, METADATA_VERSION } from '../image/features.ts'
import type { FeaturesImage, MetadataImage } from '../image/image.ts'
import type { ListInterner } from '../image/interner.ts'
import { SortedTopicsImage } from '../image/topics-image.ts'
import { ClusterDeltaBuilder } from './cluster-delta-builder.ts'
import { ConfigsDeltaBuilder } from './configs-delta-builder.ts'
import { MapDeltaBuilder } from './map-delta-builder.ts'
import { type DeltaBuilder, recordReplays } from './record-replays.ts'
import { TopicsDeltaBuilder } from './topics-delta-builder.ts'

const NO_TOPICS: TopicsDelta = { changed: [], deleted: [] }

/**
 * Replays records one at a time, then builds the next metadata image and its delta. Each builder produces one
 * image.
 */
export class MetadataDeltaBuilder implements DeltaBuilder {
  readonly before: MetadataImage
  readonly topics: TopicsDeltaBuilder
  readonly cluster: ClusterDeltaBuilder
  readonly configs: ConfigsDeltaBuilder
  readonly acls: DeltaBuilder['acls']
  readonly clientQuotas: DeltaBuilder['clientQuotas']
  readonly scramCredentials: DeltaBuilder['scramCredentials']
  readonly delegationTokens: DeltaBuilder['delegationTokens']
  zkMigration: DeltaBuilder['zkMigration']
  nextProducerId: number
  #levels: Map<string, number> | undefined = undefined
  #recordCount = 0

  constructor(before: MetadataImage, interner: ListInterner) {
    const { topics, configs } = before
    assert(
      topics instanceof SortedTopicsImage,
      "the topics in a metadata delta's base image must be a SortedTopicsImage",
    )
    assert(
      configs instanceof SortedConfigsImage,
      "the configs in a metadata delta's base image must be a SortedConfigsImage",
    )
    this.before = before
    this.topics = new TopicsDeltaBuilder(topics, interner)
    this.cluster = new ClusterDeltaBuilder(before.cluster)
    this.configs = new ConfigsDeltaBuilder(configs)
    this.acls = new MapDeltaBuilder(before.acls)
    this.clientQuotas = new MapDeltaBuilder(before.clientQuotas)
    this.scramCredentials = new MapDeltaBuilder(before.scramCredentials)
    this.delegationTokens = new MapDeltaBuilder(before.delegationTokens)
    this.zkMigration = before.zkMigration
    this.nextProducerId = before.nextProducerId
  }

  /** Number of records replayed so far. */
  get recordCount(): number {
    return this.#recordCount
  }

  /** Applies a record. Throws `MetadataReplayError` if it contradicts earlier records. */
  replay(record: MetadataRecord, offset: number): void {
    const replay = recordReplays.get(record.type)
    if (replay === undefined) {
      throw new MetadataReplayError(offset, `record type ${record.type} is unknown`)
    }
    replay(this, record.message, offset)
    this.#recordCount += 1
  }

  /** `kraft.version` is set by Raft control records. Feature records that name it are ignored. */
  setKraftVersion(level: number): void {
    this.#setLevel(KRAFT_VERSION, level)
  }

  setFeatureLevel(name: string, level: number): void {
    if (name !== KRAFT_VERSION) this.#setLevel(name, level)
  }

  /**
   * Builds the new metadata image and its delta, at the offset and leader epoch of the last replayed record
   * (metadata or control).
   */
  build(offset: Offset, leaderEpoch: LeaderEpoch): { image: MetadataImage; delta: MetadataDelta } {
    const { before } = this
    const topics = this.topics.isEmpty ? undefined : this.topics.build(offset)
    const cluster = this.cluster.isEmpty ? undefined : this.cluster.build()
    const configs = this.configs.isEmpty ? undefined : this.configs.build()
    const image: MetadataImage = {
      offset,
      leaderEpoch,
      features: this.#features(),
      cluster: cluster?.cluster ?? before.cluster,
      topics: topics?.topics ?? before.topics,
      configs: configs?.configs ?? before.configs,
      nextProducerId: this.nextProducerId,
      acls: this.acls.build(),
      clientQuotas: this.clientQuotas.build(),
      scramCredentials: this.scramCredentials.build(),
      delegationTokens: this.delegationTokens.build(),
      zkMigration: this.zkMigration,
    }
    const delta: MetadataDelta = {
      before,
      topics: topics?.delta ?? NO_TOPICS,
      configs: configs?.changed ?? [],
      brokers: cluster?.changed ?? new Set(),
      featuresChanged: this.#levels !== undefined,
    }
    return { image, delta }
  }

  #setLevel(name: string, level: number): void {
    this.#levels ??= new Map(this.before.features.levels)
    if (level === 0) this.#levels.delete(name)
    else this.#levels.set(name, level)
  }

  #features(): FeaturesImage {
    if (this.#levels === undefined) return this.before.features
    return { metadataVersion: this.#levels.get(METADATA_VERSION) ?? 0, levels: this.#levels }
  }
}
