import { assert, type Clock, type Offset, offset } from '@samsa/base'
import type { PartitionLog } from '@samsa/log'
import type { BatchTools } from '@samsa/protocol'
import type { CommittedBatch, LeaderAndEpoch, RaftListener } from '../raft-client.ts'
import type { SnapshotStream } from '../snapshot/snapshot.ts'
import { readCommitted } from './log-replay.ts'

export interface ListenerFeedOptions {
  readonly clock: Clock
  readonly log: PartitionLog
  readonly tools: BatchTools
  /** Hands the newest snapshot on disk to `tell`; nothing without one. */
  readonly loadSnapshot: (tell: (snapshot: SnapshotStream) => Promise<void>) => Promise<void>
  /** A leader that is known to be none any more: another change of leader follows. */
  readonly isPast: (leader: LeaderAndEpoch) => boolean
  /** Once: a listener threw, or what is committed cannot be read. */
  readonly onFailed: (error: Error) => void
}

/** A change of leader that waits until everything before `after` is told. */
interface LeaderNews {
  readonly leader: LeaderAndEpoch
  readonly after: Offset
}

/** Batches that a leader keeps until they are committed, so that they need not be read again. */
const KEPT_BYTES_MAX = 16_777_216

/**
 * Tells listeners what is committed: everything once and in order, from memory where the batches were
 * appended here, else from the log, and from the newest snapshot where the log begins later.
 */
export class ListenerFeed {
  readonly #options: ListenerFeedOptions
  readonly #listeners: RaftListener[]
  /** Own batches that are not told yet, one behind the other. */
  #kept: CommittedBatch[]
  #keptBytes: number
  #next: Offset
  #committed: Offset
  #news: LeaderNews | undefined
  #isReading: boolean
  #isHeld: boolean
  #isOver: boolean
  #onIdle: (() => void)[]

  constructor(options: ListenerFeedOptions) {
    this.#options = options
    this.#listeners = []
    this.#kept = []
    this.#keptBytes = 0
    // Below all: a snapshot is told first, if there is one.
    this.#next = offset(-1)
    this.#committed = offset(0)
    this.#news = undefined
    this.#isReading = false
    this.#isHeld = false
    this.#isOver = false
    this.#onIdle = []
  }

  register(listener: RaftListener): void {
    assert(this.#next < 0, 'listeners are registered before they are told anything')
    this.#listeners.push(listener)
  }

  /** Appended here, in order; told once committed. */
  keep(batches: readonly CommittedBatch[]): void {
    for (const batch of batches) {
      this.#kept.push(batch)
      this.#keptBytes += batch.sizeBytes
    }
    if (this.#keptBytes > KEPT_BYTES_MAX) this.forget()
  }

  /** What was appended here may be cut off again: what of it commits is read from the log. */
  forget(): void {
    this.#kept = []
    this.#keptBytes = 0
  }

  /** Everything below `end` is committed. */
  commit(end: Offset): void {
    if (end > this.#committed) this.#committed = end
    this.#proceed()
  }

  /** Told after everything below `after`, unless there is another one by then. */
  changeLeader(leader: LeaderAndEpoch, after: Offset): void {
    this.#news = { leader, after }
    this.#proceed()
  }

  /** Resolves when nothing is read any more; nothing is until `resume`: the log is to begin anew. */
  hold(): Promise<void> {
    this.#isHeld = true
    return this.whenIdle()
  }

  resume(): void {
    this.#isHeld = false
    this.#proceed()
  }

  /** Resolves when all that is committed is told, or it is held. */
  whenIdle(): Promise<void> {
    if (!this.#isReading) return Promise.resolve()
    return new Promise((resolve) => {
      this.#onIdle.push(resolve)
    })
  }

  stop(): void {
    this.#isOver = true
  }

  #proceed(): void {
    if (this.#isReading || this.#isHeld || this.#isOver) return
    try {
      this.#tellKept()
      if (this.#isBehind()) return this.#read()
      this.#tellNews()
    } catch (error) {
      this.#fail(error as Error)
    }
  }

  #isBehind(): boolean {
    return this.#next < 0 || this.#next < this.#committed
  }

  #tellKept(): void {
    if (this.#next < 0) return
    // Some were read from the log meanwhile, with what was before them.
    this.#drop(this.#kept.findIndex((batch) => batch.baseOffset >= this.#next))
    if (this.#kept[0]?.baseOffset !== this.#next) return
    const ready = this.#drop(this.#kept.findIndex((batch) => batch.lastOffset >= this.#committed))
    this.#tell(ready)
  }

  /** Takes the first `count` of the kept batches away; all of them where it is below 0. */
  #drop(count: number): readonly CommittedBatch[] {
    if (count === 0) return []
    const dropped = this.#kept.splice(0, count < 0 ? this.#kept.length : count)
    for (const { sizeBytes } of dropped) this.#keptBytes -= sizeBytes
    return dropped
  }

  #tell(batches: readonly CommittedBatch[]): void {
    if (batches.length === 0) return
    this.#next = offset(batches.at(-1)!.lastOffset + 1)
    for (const listener of this.#listeners) listener.handleCommit(batches)
  }

  #tellNews(): void {
    const news = this.#news
    if (news === undefined || news.after > this.#next) return
    this.#news = undefined
    if (this.#options.isPast(news.leader)) return
    for (const listener of this.#listeners) listener.handleLeaderChange(news.leader)
  }

  #read(): void {
    this.#isReading = true
    this.#readOn().then(
      () => {
        this.#isReading = false
        this.#proceed()
        if (!this.#isReading) this.#settle()
      },
      (error: unknown) => {
        this.#isReading = false
        this.#fail(error as Error)
      },
    )
  }

  async #readOn(): Promise<void> {
    const { clock, loadSnapshot, log, tools } = this.#options
    if (this.#next < log.logStartOffset || this.#next < 0) {
      let next = offset(0)
      await loadSnapshot(async (snapshot) => {
        if (this.#isOver) return
        next = snapshot.id.offset
        await Promise.all(this.#listeners.map(async (one) => one.handleLoadSnapshot(snapshot)))
      })
      if (this.#isOver) return
      this.#next = next
    }
    await readCommitted(log, this.#next, this.#committed, clock, tools, (batches) => {
      if (this.#isOver || this.#isHeld) return false
      this.#tell(batches)
      return true
    })
  }

  #settle(): void {
    for (const resolve of this.#onIdle.splice(0)) resolve()
  }

  #fail(error: Error): void {
    if (!this.#isOver) this.#options.onFailed(error)
    this.#isOver = true
    this.#settle()
  }
}
