import { offset } from '@samsa/base'
import {
  type Election,
  type FetchResponse,
  initialState,
  initialVoters,
  isKnownOnlyVoter,
  type Peer,
  type RaftConfig,
  type RaftEffect,
  type RaftEvent,
  type RaftRequest,
  type RaftResponse,
  type RaftState,
  step,
  type VoterHistory,
  type VoterSet,
} from '../../../src/core/index.ts'
import { trimmedVoters, withChanges } from '../../../src/core/voter-history.ts'
import { type Entry, MemoryLog, type MemorySnapshot, votersIn } from './memory-log.ts'
import type { Prefixes } from './prefixes.ts'

/** The simulated clock, disk and network that a test replica runs on. */
export interface World {
  readonly prefixes: Prefixes
  nowMs(replica: MemoryReplica): number
  /** Runs a callback after a simulated disk delay, never synchronously. */
  afterDisk(replica: MemoryReplica, work: () => void): void
  send(from: MemoryReplica, id: number, to: Peer, request: RaftRequest): void
  reply(from: MemoryReplica, to: number, response: RaftResponse): void
  /**
   * Called after a replica has processed an event, with its previous state and the actions that its Raft core
   * requested.
   */
  onStep(replica: MemoryReplica, taken: StepTaken): void
  /** Called just before a replica performs each action that its Raft core requested. */
  onEffect(replica: MemoryReplica, effect: RaftEffect): void
}

export interface StepTaken {
  readonly event: RaftEvent
  readonly before: RaftState
  readonly effects: readonly RaftEffect[]
}

/** The voters that a simulated disk is formatted with. They apply until the log defines the voters. */
export interface Formatted {
  readonly voters: VoterSet
  readonly kraftVersion: number
}

const ENTRIES_PER_FETCH = 3
const BYTES_PER_PIECE = 200

const bytesOf = (value: unknown): Uint8Array => Buffer.from(JSON.stringify(value))
const valueOf = <Value>(bytes: Uint8Array): Value =>
  JSON.parse(Buffer.from(bytes).toString()) as Value

/** A simulated replica: the Raft core with an in-memory log. It performs the core's actions as a real node does. */
export class MemoryReplica {
  readonly name: string
  readonly world: World
  formatted: Formatted
  config: RaftConfig
  log: MemoryLog
  election: Election | undefined
  /** Whether the replica's log started empty and has not caught up with a leader yet. This flag survives restarts. */
  isNew: boolean
  state: RaftState
  isRunning: boolean
  /** Identifies the replica's current simulated process. Work started before a restart does not complete after it. */
  incarnation: number
  #queue: RaftEffect[]
  #isPersisting: boolean
  #isFlushing: boolean
  #download: Uint8Array
  /** Completed appends that this replica made as leader and has not reported to its Raft state machine yet. */
  #written: RaftEvent[]
  /** Callbacks waiting for the flush in progress. */
  #whenFlushed: (() => void)[]

  constructor(world: World, name: string, config: RaftConfig, formatted: Formatted) {
    this.name = name
    this.world = world
    this.config = config
    this.formatted = formatted
    this.log = new MemoryLog(world.prefixes)
    this.election = undefined
    this.isNew = true
    this.isRunning = false
    this.incarnation = 0
    this.#queue = []
    this.#isPersisting = false
    this.#isFlushing = false
    this.#download = new Uint8Array(0)
    this.#whenFlushed = []
    this.#written = []
    this.state = this.#initial(1)
  }

  /** Whether the replica may have lost acknowledged records, or would after a power failure. */
  get isForgetful(): boolean {
    return this.isNew || this.log.flushedEnd === 0
  }

  start(seed: number): void {
    this.isRunning = true
    this.state = this.#initial(seed)
    this.handle({ kind: 'tick' })
  }

  /** Stops the replica. To simulate a power failure, pass the fraction of its unflushed entries that survive. */
  stop(fractionKept = 1): void {
    this.isRunning = false
    this.incarnation += 1
    this.#queue = []
    this.#isPersisting = false
    this.#isFlushing = false
    this.#whenFlushed = []
    this.#written = []
    this.log.crash(fractionKept)
    // If the crash left the log empty, treat the disk as new: a restarting replica cannot tell the difference.
    if (this.log.end === 0) this.isNew = true
  }

  /** Replaces the disk with an empty one, formatted with these voters. */
  wipe(config: RaftConfig, formatted: Formatted): void {
    this.config = config
    this.formatted = formatted
    this.log = new MemoryLog(this.world.prefixes)
    this.election = undefined
    this.isNew = true
  }

  handle(event: RaftEvent): void {
    const before = this.state
    const { effects, state } = step(this.config, before, event, this.world.nowMs(this))
    this.state = state
    this.world.onStep(this, { event, before, effects })
    this.#queue.push(...effects)
    this.#run()
  }

  /** Appends one batch as the controller does. Returns false if this replica is not the leader. */
  append(...values: readonly string[]): boolean {
    const { epoch, role } = this.state
    // Reject the append while the LeaderChange record is still queued, because that must be the epoch's first
    // record.
    if (role.name !== 'leader' || this.#queue.some(({ kind }) => kind === 'lead')) return false
    this.#appendOwn(values.map((value) => ({ epoch, value })))
    return true
  }

  /**
   * Takes a snapshot at the high watermark, or the given number of entries below it. Optionally moves the log start
   * offset there.
   */
  takeSnapshot(isCut: boolean, behind = 0): boolean {
    const end = this.state.highWatermark - behind
    const { isLogBusy, log } = this.state
    if (isLogBusy || end <= Math.max(log.startOffset, log.newestSnapshot?.offset ?? 0)) return false
    this.log.takeSnapshot(end, isCut)
    this.handle({ kind: 'trimmed', log: this.log.view() })
    return true
  }

  #initial(seed: number): RaftState {
    const log = this.log.view()
    const voters = this.#history()
    // As in `restoreReplica`, the only initial voter does not start as new, because it has nobody to catch up with.
    if (isKnownOnlyVoter(voters, this.config.self, true)) this.isNew = false
    const found = { election: this.election, log, isNew: this.isNew, voters }
    return initialState(this.config, found, this.world.nowMs(this), seed)
  }

  #history(): VoterHistory {
    const all = withChanges(
      initialVoters(this.formatted.voters, this.formatted.kraftVersion),
      votersIn(this.log.entries, 0),
    )
    return trimmedVoters(all, this.log.view().startOffset)
  }

  #run(): void {
    while (!this.#isPersisting && this.isRunning) {
      const effect = this.#queue.shift()
      if (effect === undefined) return
      this.world.onEffect(this, effect)
      this.#carryOut(effect)
    }
  }

  #later(work: () => void): void {
    const incarnation = this.incarnation
    this.world.afterDisk(this, () => {
      if (incarnation === this.incarnation) work()
    })
  }

  #carryOut(effect: RaftEffect): void {
    switch (effect.kind) {
      case 'persist':
        this.#isPersisting = true
        return this.#later(() => {
          this.election = effect.election
          this.#isPersisting = false
          this.#run()
        })
      case 'send':
        return this.world.send(this, effect.id, effect.to, effect.request)
      case 'reply':
        return this.world.reply(this, effect.to, effect.response)
      case 'replyRecords': {
        const entries = this.log.read(effect.from, effect.upTo, ENTRIES_PER_FETCH)
        const response: FetchResponse = { ...effect.response, records: bytesOf(entries) }
        return this.world.reply(this, effect.to, response)
      }
      case 'replySnapshot':
        return this.#replySnapshot(effect)
      case 'lead':
        return this.#lead(effect)
      case 'appendVoters': {
        const { kraftVersion, voters } = effect
        const { epoch } = this.state
        const version = kraftVersion === null ? {} : { kraftVersion }
        return this.#appendOwn([{ epoch, value: 'voters', voters, ...version }])
      }
      case 'stepDown':
        if (!this.#isFlushing) return this.#later(() => this.#endLeading())
        this.#whenFlushed.push(() => this.#endLeading())
        return
      case 'appendFetched':
        return this.#appendFetched(valueOf(effect.records))
      case 'truncate':
        return this.#later(() => {
          this.log.truncate(effect.endOffset)
          this.#settle()
        })
      case 'storeSnapshot':
        return this.#storeSnapshot(effect)
      case 'caughtUp':
        this.isNew = false
        return
      case 'commit':
      case 'leaderChange':
      case 'fail':
        return
    }
  }

  #lead(effect: RaftEffect & { readonly kind: 'lead' }): void {
    const { epoch, kraftVersion, voters } = effect
    // The replica may have lost leadership while its election state was being written to disk.
    if (this.state.role.name !== 'leader' || this.state.epoch !== epoch) return
    this.log.begin(epoch)
    const change: Entry = { epoch, value: `leader ${this.name}` }
    const its: readonly Entry[] =
      voters === null ? [] : [{ epoch, value: 'voters', voters, kraftVersion }]
    this.#appendOwn([change, ...its])
  }

  #appendOwn(entries: readonly Entry[]): void {
    if (this.state.role.name !== 'leader') return
    const start = this.log.end
    this.log.append(entries)
    const endOffset = offset(this.log.end)
    this.#written.push({ kind: 'written', endOffset, voters: votersIn(entries, start) })
    this.#later(() => this.#reportWritten())
  }

  /** Reports completed appends to the Raft state machine, even if the replica is no longer the leader. */
  #reportWritten(): void {
    for (const event of this.#written.splice(0)) this.handle(event)
    if (this.state.role.name === 'leader') this.#flushOwn()
  }

  #endLeading(): void {
    this.#reportWritten()
    this.#settle()
  }

  #flushOwn(): void {
    if (this.#isFlushing) return
    this.#isFlushing = true
    const end = this.state.log.endOffset
    this.#later(() => {
      this.#isFlushing = false
      this.log.flush()
      this.handle({ kind: 'flushed', offset: end })
      for (const work of this.#whenFlushed.splice(0)) work()
      if (this.state.log.endOffset > end && this.state.role.name === 'leader') this.#flushOwn()
    })
  }

  #appendFetched(entries: readonly Entry[]): void {
    const start = this.log.end
    this.log.append(entries)
    this.#later(() => this.#settle(entries, start))
  }

  #settle(entries: readonly Entry[] = [], start = 0, isReplaced = false): void {
    this.log.flush()
    this.handle({
      kind: 'settled',
      log: this.log.view(),
      voters: votersIn(entries, start),
      isReplaced,
      isRejected: false,
    })
  }

  #replySnapshot({ response, to }: RaftEffect & { readonly kind: 'replySnapshot' }): void {
    const { position, snapshot } = response
    const kept = this.log.snapshot(snapshot)
    if (kept === undefined) {
      return this.world.reply(this, to, { ...response, error: 'SNAPSHOT_NOT_FOUND' })
    }
    const file = bytesOf(kept.entries)
    const bytes = file.subarray(position, position + BYTES_PER_PIECE)
    this.world.reply(this, to, { ...response, bytes, sizeBytes: file.length })
  }

  #storeSnapshot(effect: RaftEffect & { readonly kind: 'storeSnapshot' }): void {
    const { bytes, isLast, position, snapshot } = effect
    this.#download = Buffer.concat([this.#download.subarray(0, position), bytes])
    this.#later(() => {
      if (!isLast) return this.#settle()
      const entries = valueOf<readonly Entry[]>(this.#download)
      const received: MemorySnapshot = { id: snapshot, entries }
      this.log.beginFrom(received)
      this.#settle(entries, 0, true)
    })
  }
}
