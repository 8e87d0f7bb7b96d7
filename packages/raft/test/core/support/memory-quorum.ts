import { Prng } from '@samsa/testkit'
import type { Peer, RaftEffect, RaftRequest, RaftResponse } from '../../../src/core/index.ts'
import { nextDeadlineMs } from '../../../src/core/index.ts'
import { Invariants } from './invariants.ts'
import { configOf, formattedFor } from './memory-config.ts'
import { MemoryReplica, type StepTaken, type World } from './memory-replica.ts'
import { Prefixes } from './prefixes.ts'
import { Sometimes } from './sometimes.ts'
import { VirtualTime } from './virtual-time.ts'

export interface QuorumOptions {
  readonly seed: number
  readonly voters: number
  readonly observers?: number
  /** The quorum's `kraft.version`: 0 for static voters, 1 if the log defines the voters. */
  readonly kraftVersion?: number
}

/** A request that is waiting for its response. */
interface PendingRequest {
  /**
   * The replica that sent the request; undefined for a client outside the quorum, whose responses the simulation
   * never loses.
   */
  readonly by: MemoryReplica | undefined
  readonly of: MemoryReplica
  readonly answer: (response: RaftResponse) => void
  readonly fail: () => void
}

/** A stalled process and the events queued for it. */
interface Frozen {
  readonly sinceMs: number
  readonly waiting: (() => void)[]
}

/** A simulated Raft quorum with in-memory logs, a lossy network and virtual time. One seed determines the whole run. */
export class MemoryQuorum implements World {
  readonly replicas: readonly MemoryReplica[]
  readonly prefixes: Prefixes
  readonly invariants: Invariants
  readonly sometimes: Sometimes
  readonly random: Prng
  /** Probability that a message is lost, from 0 to 1. */
  lossChance: number
  messageMsMax: number
  diskMsMax: number
  /** The blocked network paths, as `from>to`. */
  readonly cuts: Set<string>
  readonly #frozen: Map<MemoryReplica, Frozen>
  readonly #time: VirtualTime
  #nextInbound: number
  readonly #pending: Map<number, PendingRequest>
  /** A digest of all events. Equal for two runs of the same seed. */
  trace: number
  /** A tracing hook for debugging a failing seed. Called after each event that a replica processes. */
  onTrace: ((replica: MemoryReplica, taken: StepTaken) => void) | undefined

  constructor({ kraftVersion = 0, observers = 0, seed, voters }: QuorumOptions) {
    this.random = new Prng(seed)
    this.prefixes = new Prefixes()
    this.sometimes = new Sometimes()
    this.lossChance = 0
    this.messageMsMax = 5
    this.diskMsMax = 5
    this.cuts = new Set()
    this.#frozen = new Map()
    this.#time = new VirtualTime()
    this.#nextInbound = 1
    this.#pending = new Map()
    this.trace = 0
    this.onTrace = undefined
    const ids = Array.from({ length: voters + observers }, (_, index) => index + 1)
    const voting = ids.slice(0, voters)
    const formatted = formattedFor(voting, kraftVersion)
    this.replicas = ids.map(
      (id) => new MemoryReplica(this, `n${id}`, configOf(id, 0, ids), formatted),
    )
    this.invariants = new Invariants(this.replicas, formatted)
  }

  nowMs(): number {
    return this.#time.nowMs
  }

  get leader(): MemoryReplica | undefined {
    let leader: MemoryReplica | undefined
    for (const replica of this.replicas) {
      if (!replica.isRunning || replica.state.role.name !== 'leader') continue
      if (replica.state.epoch > (leader?.state.epoch ?? -1)) leader = replica
    }
    return leader
  }

  startAll(): void {
    for (const replica of this.replicas) this.start(replica)
  }

  start(replica: MemoryReplica): void {
    if (replica.isRunning) return
    replica.start(this.random.integer(0xffffffff))
    const isResigned = replica.state.role.name === 'resigned'
    this.sometimes.note('a leader restarts and resigns', isResigned)
  }

  /** Stops a replica. To simulate a power failure, pass the fraction of its unflushed entries that survive. */
  stop(replica: MemoryReplica, fractionKept = 1): void {
    this.#frozen.delete(replica)
    replica.stop(fractionKept)
    // After a simulated power failure, pending requests just time out. After a process exit, their connections
    // close and they fail promptly.
    if (fractionKept < 1) return
    for (const [inbound, { fail, of }] of this.#pending) {
      if (of !== replica) continue
      this.#pending.delete(inbound)
      this.after(this.#messageMs(), fail)
    }
  }

  isFrozen(replica: MemoryReplica): boolean {
    return this.#frozen.has(replica)
  }

  /**
   * Stalls a replica's simulated process and queues its events, until the given time has passed or the test resumes
   * it.
   */
  freeze(replica: MemoryReplica, forMs: number = Infinity): void {
    if (!replica.isRunning || this.isFrozen(replica)) return
    const frozen: Frozen = { sinceMs: this.nowMs(), waiting: [] }
    this.#frozen.set(replica, frozen)
    if (forMs === Infinity) return
    this.after(forMs, () => {
      if (this.#frozen.get(replica) === frozen) this.thaw(replica)
    })
  }

  thaw(replica: MemoryReplica): void {
    const frozen = this.#frozen.get(replica)
    if (frozen === undefined) return
    this.#frozen.delete(replica)
    const { incarnation } = replica
    replica.handle({ kind: 'stalled', forMs: this.nowMs() - frozen.sinceMs })
    for (const work of frozen.waiting) this.#reach(replica, incarnation, work)
  }

  after(delayMs: number, run: () => void): void {
    this.#time.after(delayMs, run)
  }

  afterDisk(replica: MemoryReplica, work: () => void): void {
    const { incarnation } = replica
    this.after(this.random.fraction() * this.diskMsMax, () =>
      this.#reach(replica, incarnation, work),
    )
  }

  /** Sends a simulated replica a request from a client that is not a quorum member. The response may never arrive. */
  ask(
    replica: MemoryReplica,
    request: RaftRequest,
    answer: (response: RaftResponse) => void = () => undefined,
  ): void {
    const inbound = this.#nextInbound++
    this.#pending.set(inbound, { by: undefined, of: replica, answer, fail: () => undefined })
    this.#reach(replica, replica.incarnation, () =>
      replica.handle({ kind: 'request', from: inbound, request }),
    )
  }

  send(from: MemoryReplica, id: number, to: Peer, request: RaftRequest): void {
    const of = this.replicas.find(({ name }) => name === to.host)
    if (of === undefined) throw new Error(`${to.host} is not a replica`)
    const { incarnation } = from
    const fail = (failure: 'refused' | 'unreachable'): void =>
      this.#reach(from, incarnation, () => from.handle({ kind: 'failed', to: id, failure }))
    if (this.#isLost(from, of)) {
      return this.after(from.config.requestTimeoutMs, () => fail('unreachable'))
    }
    this.after(this.#messageMs(), () => {
      if (!of.isRunning) return fail('refused')
      const inbound = this.#nextInbound++
      const answer = (response: RaftResponse): void =>
        this.after(this.#messageMs(), () =>
          this.#reach(from, incarnation, () => from.handle({ kind: 'response', to: id, response })),
        )
      this.#pending.set(inbound, { by: from, of, answer, fail: () => fail('unreachable') })
      this.after(from.config.requestTimeoutMs, () => {
        if (this.#pending.delete(inbound)) fail('unreachable')
      })
      this.#reach(of, of.incarnation, () => of.handle({ kind: 'request', from: inbound, request }))
    })
  }

  reply(from: MemoryReplica, to: number, response: RaftResponse): void {
    const asked = this.#pending.get(to)
    if (asked === undefined) return
    const { answer, by } = asked
    if (by !== undefined && this.#isLost(from, by)) return
    this.#pending.delete(to)
    answer(response)
  }

  onEffect(replica: MemoryReplica, effect: RaftEffect): void {
    this.invariants.onEffect(replica, effect)
  }

  onStep(replica: MemoryReplica, taken: StepTaken): void {
    this.onTrace?.(replica, taken)
    this.invariants.onStep(replica, taken)
    this.sometimes.onStep(replica, taken, this.#isOneGone)
    const { epoch, log } = replica.state
    const sum = this.nowMs() * 1e3 + taken.effects.length + 31 * (epoch + 31 * log.endOffset)
    this.trace = (Math.imul(this.trace, 31) + sum) | 0
    const dueMs = nextDeadlineMs(replica.config, replica.state, this.nowMs())
    if (dueMs === Infinity) return
    const { incarnation } = replica
    this.after(dueMs - this.nowMs(), () =>
      this.#reach(replica, incarnation, () => {
        const { config, state } = replica
        // Ignore this timer if a later step has moved the deadline and set a new one.
        if (nextDeadlineMs(config, state, dueMs - 0.001) > this.nowMs()) return
        replica.handle({ kind: 'tick' })
      }),
    )
  }

  /** Runs the simulation until the predicate is true or the time is up. Returns whether the predicate became true. */
  run(forMs: number, isDone: () => boolean = () => false): boolean {
    return this.#time.run(forMs, isDone)
  }

  get #isOneGone(): boolean {
    return (
      this.cuts.size > 0 || this.#frozen.size > 0 || this.replicas.some((one) => !one.isRunning)
    )
  }

  /**
   * Runs a callback for a replica, unless the replica has stopped or restarted in the meantime. The callback is
   * deferred while the replica's process is stalled.
   */
  #reach(replica: MemoryReplica, life: number, work: () => void): void {
    if (!replica.isRunning || replica.incarnation !== life) return
    const frozen = this.#frozen.get(replica)
    if (frozen === undefined) work()
    else frozen.waiting.push(work)
  }

  #isLost(from: MemoryReplica, to: MemoryReplica): boolean {
    return this.cuts.has(`${from.name}>${to.name}`) || this.random.fraction() < this.lossChance
  }

  #messageMs(): number {
    return this.random.fraction() * this.messageMsMax
  }
}
