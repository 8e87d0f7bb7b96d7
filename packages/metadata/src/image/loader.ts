import type { Clock } from '@samsa/base'
import type {
  CommittedBatch,
  LeaderAndEpoch,
  MetadataRecord,
  RaftListener,
  SnapshotStream,
} from '@samsa/raft'
import { deltaBetween } from './diff.ts'
import { emptyImage } from './empty-image.ts'
import type { MetadataImage } from './image.ts'
import { ListInterner } from './interner.ts'
import type { MetadataPublisher, MetadataReader } from './metadata-reader.ts'
import { MetadataReplay, type MetadataStep } from './replay.ts'

/** A slice of replaying ends after so many records or so much time, whatever comes first. */
const SLICE_RECORDS_MAX = 1000
const SLICE_MS_MAX = 5
/** A slice ends with the batch that brings its delta to so many records: publishers take a delta in one turn. */
const DELTA_RECORDS = 500
/** The clock is asked once for so many records. */
const CLOCK_EVERY_RECORDS = 128

/** What waits to be replayed: a batch, or a snapshot that replaces everything. */
type Work =
  | { readonly kind: 'batch'; readonly batch: CommittedBatch }
  | {
      readonly kind: 'snapshot'
      readonly slices: Generator<void, MetadataStep, void>
      readonly timestampMs: number
      /** Its records are needed no more. */
      readonly release: () => void
    }
  | { readonly kind: 'leader'; readonly leader: LeaderAndEpoch }

/** The controller of this node, which decides on what the loader has replayed. */
export interface LoadedController {
  /** The node's image has everything up to its offset, and all publishers know it. */
  published(image: MetadataImage): void
  /**
   * Who leads the quorum now. `image` has all that earlier leaders committed, but what a transaction
   * holds that was left open.
   */
  leaderChanged(leader: LeaderAndEpoch, image: MetadataImage, isInTransaction: boolean): void
}

export interface LoaderOptions {
  readonly clock: Clock
  /** A record cannot be applied, or a publisher threw: the image stays where it is for good. */
  onFailure(error: Error): void
  /** Sees the single records and the snapshots before the publishers do. */
  readonly observer?: {
    replay(record: MetadataRecord): void
    loadSnapshot(image: MetadataImage): void
  }
}

/**
 * Follows the metadata log: replays what is committed in slices, makes the next image at the end of a
 * batch, swaps it whole and tells the publishers, in the order in which they subscribed. The first
 * slice runs at once, so a small change is in the image when `handleCommit` returns.
 */
export class MetadataLoader implements RaftListener, MetadataReader {
  readonly interner: ListInterner
  readonly #options: LoaderOptions
  readonly #replay: MetadataReplay
  readonly #publishers: MetadataPublisher[]
  #image: MetadataImage
  #queue: Work[]
  /** Of the last batch that was replayed whole, and of the last one in the image. */
  #replayedTimestampMs: number
  #imageTimestampMs: number
  /** Records of the first batch in the queue that were replayed in earlier slices. */
  #replayedOfFirst: number
  /** Records that were replayed since the publishers were told last. */
  #untoldRecords: number
  #isScheduled: boolean
  #failure: Error | undefined
  #onIdle: (() => void)[]
  #controller: LoadedController | undefined

  constructor(options: LoaderOptions) {
    this.interner = new ListInterner()
    this.#options = options
    this.#replay = new MetadataReplay(emptyImage, this.interner)
    this.#publishers = []
    this.#image = emptyImage
    this.#queue = []
    this.#replayedTimestampMs = 0
    this.#imageTimestampMs = 0
    this.#replayedOfFirst = 0
    this.#untoldRecords = 0
    this.#isScheduled = false
    this.#failure = undefined
    this.#onIdle = []
    this.#controller = undefined
  }

  image(): MetadataImage {
    return this.#image
  }

  /** When the last batch in the image was appended, milliseconds since the Unix epoch. */
  get lastAppendTimestampMs(): number {
    return this.#imageTimestampMs
  }

  /** Inside a metadata transaction whose end has not come. */
  get isInTransaction(): boolean {
    return this.#replay.isInTransaction
  }

  subscribe(publisher: MetadataPublisher): void {
    this.#publishers.push(publisher)
    publisher.publish(deltaBetween(emptyImage, this.#image), this.#image)
  }

  /** One at most, told after all publishers. Before the first leader is. */
  setController(controller: LoadedController): void {
    this.#controller = controller
  }

  /** Resolves when all that came is replayed; rejects when it cannot be. */
  async whenIdle(): Promise<void> {
    if (this.#queue.length > 0 && this.#failure === undefined) {
      await new Promise<void>((resolve) => {
        this.#onIdle.push(resolve)
      })
    }
    if (this.#failure !== undefined) throw this.#failure
  }

  handleCommit(batches: readonly CommittedBatch[]): void {
    for (const batch of batches) this.#queue.push({ kind: 'batch', batch })
    if (!this.#isScheduled) this.#drain()
  }

  /** Resolves when it is replayed, or cannot be. */
  handleLoadSnapshot(snapshot: SnapshotStream): Promise<void> {
    if (this.#failure !== undefined) return Promise.resolve()
    return new Promise((release) => {
      const slices = this.#replay.snapshot(snapshot)
      const { lastContainedLogTimestampMs: timestampMs } = snapshot
      this.#queue.push({ kind: 'snapshot', slices, timestampMs, release })
      if (!this.#isScheduled) this.#drain()
    })
  }

  /** Told once all that came before it is in the image. */
  handleLeaderChange(leader: LeaderAndEpoch): void {
    this.#queue.push({ kind: 'leader', leader })
    if (!this.#isScheduled) this.#drain()
  }

  #drain(): void {
    this.#isScheduled = false
    if (this.#failure !== undefined) return
    try {
      this.#runSlice()
    } catch (error) {
      this.#fail(error as Error)
    }
    if (this.#failure === undefined && this.#queue.length > 0) {
      this.#isScheduled = true
      this.#options.clock.afterIo(() => this.#drain())
      return
    }
    const waiting = this.#onIdle
    this.#onIdle = []
    for (const resolve of waiting) resolve()
  }

  #runSlice(): void {
    const budget = new SliceBudget(this.#options.clock)
    while (this.#queue.length > 0 && !budget.isSpent) {
      const work = this.#queue[0]!
      if (work.kind === 'batch') this.#runBatch(work.batch, budget)
      else if (work.kind === 'leader') this.#changeLeader(work.leader)
      else this.#runSnapshot(work, budget)
    }
    if (this.#replayedOfFirst === 0) this.#publishSteps()
  }

  #changeLeader(leader: LeaderAndEpoch): void {
    this.#queue.shift()
    this.#publishSteps()
    this.#controller?.leaderChanged(leader, this.#image, this.isInTransaction)
  }

  #runBatch(batch: CommittedBatch, budget: SliceBudget): void {
    const { baseOffset, leaderEpoch, records, controlRecords } = batch
    let index = this.#replayedOfFirst
    while (index < records.length && !budget.isSpent) {
      this.#replay.record(records[index]!, baseOffset + index, leaderEpoch)
      this.#options.observer?.replay(records[index]!)
      index += 1
      budget.use()
    }
    if (index < records.length) {
      this.#replayedOfFirst = index
      return
    }
    for (const [number, record] of controlRecords.entries()) {
      this.#replay.control(record, baseOffset + number, leaderEpoch)
    }
    this.#replayedOfFirst = 0
    this.#replayedTimestampMs = batch.appendTimestampMs
    this.#queue.shift()
    this.#untoldRecords += records.length
    if (this.#untoldRecords >= DELTA_RECORDS) budget.spend()
  }

  #runSnapshot(
    { release, slices, timestampMs }: Extract<Work, { kind: 'snapshot' }>,
    budget: SliceBudget,
  ): void {
    const { done, value } = slices.next()
    budget.spend()
    if (done !== true) return
    this.#queue.shift()
    release()
    this.#replayedTimestampMs = timestampMs
    this.#options.observer?.loadSnapshot(value.image)
    this.#publish(value)
  }

  #publishSteps(): void {
    this.#untoldRecords = 0
    for (const step of this.#replay.steps()) this.#publish(step)
  }

  #publish(step: MetadataStep): void {
    this.#image = step.image
    this.#imageTimestampMs = this.#replayedTimestampMs
    for (const publisher of this.#publishers) publisher.publish(step.delta, step.image)
    this.#controller?.published(step.image)
  }

  #fail(error: Error): void {
    this.#failure = error
    for (const work of this.#queue) if (work.kind === 'snapshot') work.release()
    if (this.#onIdle.length === 0) this.#options.onFailure(error)
  }
}

/** How much of a slice is left. */
class SliceBudget {
  readonly #clock: Clock
  readonly #endMs: number
  #records: number
  isSpent: boolean

  constructor(clock: Clock) {
    this.#clock = clock
    this.#endMs = clock.monotonicMs() + SLICE_MS_MAX
    this.#records = 0
    this.isSpent = false
  }

  use(): void {
    this.#records += 1
    if (this.#records >= SLICE_RECORDS_MAX) this.isSpent = true
    else if (this.#records % CLOCK_EVERY_RECORDS === 0) {
      this.isSpent = this.#clock.monotonicMs() >= this.#endMs
    }
  }

  spend(): void {
    this.isSpent = true
  }
}
