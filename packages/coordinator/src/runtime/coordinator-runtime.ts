import type { Admission, Clock, Logger, Timer, Wheel } from '@samsa/base'
import type { MetadataDelta, MetadataImage } from '@samsa/metadata'
import { ErrorCode, type BatchTools } from '@samsa/protocol'
import type { CoordinatorLog } from './coordinator-log.ts'
import type { ShardFactory, ShardState, WriteOperation } from './operation.ts'
import { PartitionShardLog } from './partition-shard-log.ts'
import { Shard } from './shard.ts'
import { ShardLoader, type LoadOutcome } from './shard-loader.ts'

/** Pause before a load that failed is tried again; doubled each time. */
const RETRY_MS_MIN = 1000
const RETRY_MS_MAX = 60_000

export interface CoordinatorRuntimeOptions<State extends ShardState> {
  /** `__consumer_offsets` and the like, for logs. */
  readonly topic: string
  readonly clock: Clock
  readonly wheel: Wheel
  readonly logger: Logger
  readonly tools: BatchTools
  /** `offsets.load.buffer.size`: bytes a read asks for; a larger batch is read whole all the same. */
  readonly loadReadBytesMax: number
  /** `offsets.topic.compression.codec`, as the batch header has it. */
  readonly codec: number
  /** `offsets.commit.timeout.ms`, as it is now. */
  readonly commitTimeoutMsNow: () => number
  /** `max.message.bytes` of the topic, as it is now. */
  readonly batchBytesMaxNow: () => number
  readonly factory: ShardFactory<State>
}

/** A shard, and the partition that it is the state of. */
interface Served<State extends ShardState> {
  readonly log: CoordinatorLog
  readonly shard: Shard<State>
  /** Set once its load has failed: the shard is closed, and this timer loads another. */
  retry: Timer | undefined
}

/**
 * The shards of a coordinator on this node: one for each partition of its topic that the node leads.
 * Groups, transactions and shares differ only in their state.
 */
export class CoordinatorRuntime<State extends ShardState> {
  readonly #options: CoordinatorRuntimeOptions<State>
  readonly #served: Map<number, Served<State>>

  constructor(options: CoordinatorRuntimeOptions<State>) {
    this.#options = options
    this.#served = new Map()
  }

  /**
   * This node leads the partition from now on: its shard loads, and then serves. One that leads it in the
   * epoch before has the same log still, and goes on.
   */
  onLeader(log: CoordinatorLog): void {
    const { partition, leaderEpoch } = log
    const current = this.#served.get(partition)
    if (current !== undefined) {
      const { shard } = current
      if (shard.leaderEpoch >= leaderEpoch) return
      if (current.log === log && !shard.isClosed) return shard.continueIn(leaderEpoch)
      this.onResigned(partition)
    }
    this.#load(log)
  }

  #load(log: CoordinatorLog, retryMs: number = RETRY_MS_MIN): void {
    const { clock, wheel, logger, tools, codec, factory } = this.#options
    const { partition } = log
    const shard = new Shard<State>(partition, log.leaderEpoch, factory, {
      log: new PartitionShardLog(log, tools, codec, this.#options.batchBytesMaxNow),
      clock,
      wheel,
      logger,
      commitTimeoutMs: this.#options.commitTimeoutMsNow,
      onOutOfStep: () => this.#reload(log),
    })
    const served: Served<State> = { log, shard, retry: undefined }
    this.#served.set(partition, served)
    const startMs = clock.monotonicMs()
    const loader = new ShardLoader(log, {
      tools,
      clock,
      readBytesMax: this.#options.loadReadBytesMax,
      onBatch: (nextOffset) => shard.beginLoaded(nextOffset),
      replay: (record, place) => shard.replayLoaded(record, place),
      replayMarker: (producerId, isCommitted) => shard.replayLoadedMarker(producerId, isCommitted),
      onSkipped: (from, to) => {
        const fields = { partition: this.#nameOf(partition), from, to }
        logger.log('error', 'a coordinator goes without records that are corrupt', fields)
      },
      isWanted: () => !shard.isClosed,
    })
    loader.run((outcome) => {
      logger.log('debug', 'coordinator partition loaded', {
        partition: this.#nameOf(partition),
        outcome: outcome.kind,
        ms: Math.round(clock.monotonicMs() - startMs),
      })
      this.#loaded(served, outcome, retryMs)
    })
  }

  /** A tool may write to the topic as well (Produce of `__admin_client`): what it wrote counts. */
  #reload(log: CoordinatorLog): void {
    const fields = { partition: this.#nameOf(log.partition) }
    this.#options.logger.log('warn', 'somebody else writes to a coordinator partition', fields)
    this.onResigned(log.partition)
    this.#load(log)
  }

  #nameOf(partition: number): string {
    return `${this.#options.topic}-${partition}`
  }

  /** Another node leads it, or it is gone. */
  onResigned(partition: number): void {
    const served = this.#served.get(partition)
    if (served === undefined) return
    this.#served.delete(partition)
    served.retry?.cancel()
    served.shard.close()
  }

  close(): void {
    for (const partition of [...this.#served.keys()]) this.onResigned(partition)
  }

  /** The shard of a partition, in any state; undefined when this node does not lead it. */
  shard(partition: number): Shard<State> | undefined {
    return this.#served.get(partition)?.shard
  }

  /** A copy: operations on one may close others. */
  activeShards(): readonly Shard<State>[] {
    return [...this.#served.values()].map(({ shard }) => shard).filter(({ isActive }) => isActive)
  }

  /** True while at least one shard still loads: lists are incomplete then. */
  get isLoading(): boolean {
    return [...this.#served.values()].some(
      ({ shard }) => shard.errorCode === ErrorCode.COORDINATOR_LOAD_IN_PROGRESS,
    )
  }

  /** Shards that still load do not hear of it. */
  onMetadata(delta: MetadataDelta, image: MetadataImage): void {
    for (const { state } of this.activeShards()) state.onMetadata(delta, image)
  }

  write<Response>(
    partition: number,
    operation: WriteOperation<State, Response>,
  ): Admission<Response> {
    const shard = this.shard(partition)
    if (shard === undefined) {
      return { effect: undefined, response: operation.refused(ErrorCode.NOT_COORDINATOR) }
    }
    return shard.write(operation)
  }

  /** Reads what is committed; `refused` when the shard is not here or still loads. */
  read<Response>(
    partition: number,
    look: (state: State, committedEpoch: number) => Response,
    refused: (errorCode: number) => Response,
  ): Response {
    const shard = this.shard(partition)
    if (shard === undefined) return refused(ErrorCode.NOT_COORDINATOR)
    if (!shard.isActive) return refused(shard.errorCode)
    return look(shard.state, shard.registry.committedEpoch)
  }

  #loaded(served: Served<State>, outcome: LoadOutcome, retryMs: number): void {
    const { log, shard } = served
    if (shard.isClosed) return
    if (outcome.kind === 'loaded') return this.#start(shard, shard.start(outcome.endOffset))
    if (outcome.kind === 'abandoned') return this.onResigned(shard.partition)
    const { clock, logger, wheel } = this.#options
    logger.log('error', 'a coordinator partition cannot be loaded', {
      partition: this.#nameOf(shard.partition),
      error: outcome.error.message,
      retryMs,
    })
    shard.close()
    // No other node serves its groups while this one leads, and a lack of descriptors or memory passes.
    served.retry = wheel.schedule(clock.monotonicMs() + retryMs, () =>
      this.#load(log, Math.min(2 * retryMs, RETRY_MS_MAX)),
    )
  }

  #start(shard: Shard<State>, steps: Iterator<void>): void {
    if (shard.isClosed || steps.next().done === true) return
    this.#options.clock.afterIo(() => this.#start(shard, steps))
  }
}
