import type { ClientIdentity, LeaderEpoch, Offset, ProducerId, Uuid } from '@samsa/base'
import { type EpochEndOffset, RECORD_BATCH_OVERHEAD } from '@samsa/protocol'
import type { CorruptBatch } from '../segment/corrupt-batches.ts'
import type { Append } from '../append.ts'
import type { BlockedRetention } from '../segment/blocked-retention.ts'
import type { LogConfig } from '../config.ts'
import type { Loss } from '../loss/loss.ts'
import type { ActiveProducer, TransactionWrite } from '../types.ts'
import type { LogCore } from '../core/log-core.ts'

/** The members of a `PartitionLog` that only read its state in memory, and so need no lock. */
export class LogProperties {
  readonly core: LogCore

  constructor(core: LogCore) {
    this.core = core
  }

  get topic(): string {
    return this.core.identity.topic
  }

  get partition(): number {
    return this.core.identity.partition
  }

  get name(): string {
    return this.core.identity.name
  }

  get topicId(): Uuid {
    return this.core.identity.topicId
  }

  get path(): string {
    return this.core.identity.path
  }

  get directoryId(): Uuid {
    return this.core.identity.directory.id
  }

  get config(): LogConfig {
    return this.core.config
  }

  get logStartOffset(): Offset {
    return this.core.logStartOffset
  }

  get localLogStartOffset(): Offset {
    return this.core.localLogStartOffset
  }

  get logEndOffset(): Offset {
    return this.core.logEndOffset
  }

  get firstDirtyOffset(): Offset {
    return this.core.firstDirtyOffset
  }

  get recoveryPoint(): Offset {
    return this.core.recoveryPoint
  }

  get latestLeaderEpoch(): LeaderEpoch {
    return this.core.latestLeaderEpoch
  }

  get sizeBytes(): number {
    return this.core.sizeBytes
  }

  get segmentCount(): number {
    return this.core.segments.length
  }

  get corruptBatches(): readonly CorruptBatch[] {
    return this.core.corruptBatches.all
  }

  get blockedRetention(): BlockedRetention | undefined {
    return this.core.retentionFindings.current(this.core)
  }

  get losses(): readonly Loss[] {
    return this.core.losses
  }

  get isTruncating(): boolean {
    return this.core.isTruncating
  }

  get truncationCount(): number {
    return this.core.truncations
  }

  get isDiskFull(): boolean {
    return this.core.identity.directory.space.isFull
  }

  get isOffline(): boolean {
    return this.core.isOffline
  }

  endOffsetForEpoch(epoch: LeaderEpoch): EpochEndOffset {
    return this.core.epochs.endOffsetFor(epoch, this.core.logEndOffset)
  }

  epochForOffset(at: Offset): LeaderEpoch {
    return this.core.epochs.epochFor(at)
  }

  findProducersWithoutMarker(): readonly ActiveProducer[] {
    if (!this.core.hasRemoteOnlyRecords) return []
    return this.activeProducers().filter((it) =>
      this.core.hasLostMarker(it.producerId, it.currentTransactionFirstOffset),
    )
  }

  activeProducers(): readonly ActiveProducer[] {
    return this.core.producerState.list()
  }

  activeProducer(producerId: ProducerId): ActiveProducer | undefined {
    return this.core.producers.get(producerId)
  }

  admitProducer(append: Append, client: ClientIdentity): boolean {
    if (append.sizeBytes < RECORD_BATCH_OVERHEAD) return true
    const batch = append.batchAt(append.start)
    const { producerState } = this.core
    return (
      !batch.hasProducerId ||
      producerState.admitsAll ||
      producerState.admit(batch, client, this.topic)
    )
  }

  get producerCount(): number {
    return this.core.producerState.producerCount
  }

  get oldestTransactionWrite(): TransactionWrite | undefined {
    return this.core.producerState.oldestTransactionWrite
  }
}
