import type { Peer, RaftEffect, RaftRequest, RaftResponse } from '../../../../src/core/index.ts'
import { nextDeadlineMs } from '../../../../src/core/index.ts'
import { changesOf } from '../changes.ts'
import { configOf, formattedFor } from '../memory-config.ts'
import { MemoryReplica, type StepTaken, type World } from '../memory-replica.ts'
import { apiOf, textOfEffect, textOfRequest, textOfResponse } from '../notation.ts'
import { Prefixes } from '../prefixes.ts'
import { InFlight } from './in-flight.ts'

interface Asked {
  readonly by: string
  readonly of: MemoryReplica
  readonly api: string
  readonly answer: (response: RaftResponse) => void
  readonly fail: () => void
}

interface Unanswered {
  readonly by: string
  readonly atMs: number
  readonly fail: () => void
}

const addressOf = ({ host, port }: Peer): string => `${host}:${port}`

/** Maximum number of messages delivered in a row before the scenario fails as an endless loop. */
const MESSAGES_MAX = 500
const STEP_MS = 50

/**
 * A test cluster of Raft replicas driven by a script. Each replica has its own clock, and messages and disk
 * operations complete only when the script says so. Everything the replicas do is logged.
 */
export class StoryWorld implements World {
  readonly prefixes: Prefixes
  readonly replicas: readonly MemoryReplica[]
  readonly flight: InFlight
  readonly lines: string[]
  /** If false, disk operations complete immediately. */
  isDiskSlow: boolean
  /** The isolated replicas, which can neither send nor receive. */
  readonly cutOff: Set<string>
  readonly #clocks: Map<MemoryReplica, number>
  readonly #disks: Map<MemoryReplica, (() => void)[]>
  readonly #asked: Map<number, Asked>
  /** Requests that will never get a response. Each fails when its sender's timeout passes. */
  #unanswered: readonly Unanswered[]
  #inbound: number

  constructor(voters: number, observers: number, kraftVersion: number) {
    this.prefixes = new Prefixes()
    this.flight = new InFlight()
    this.lines = []
    this.isDiskSlow = false
    this.cutOff = new Set()
    this.#clocks = new Map()
    this.#disks = new Map()
    this.#asked = new Map()
    this.#unanswered = []
    this.#inbound = 1
    const ids = Array.from({ length: voters + observers }, (_, index) => index + 1)
    const formatted = formattedFor(ids.slice(0, voters), kraftVersion)
    const peers = ids.slice(0, voters)
    this.replicas = ids.map(
      (id) => new MemoryReplica(this, `n${id}`, configOf(id, 0, peers), formatted),
    )
  }

  named(name: string): MemoryReplica {
    const replica = this.replicas.find((one) => one.name === name)
    if (replica === undefined) throw new Error(`there is no ${name}`)
    return replica
  }

  nowMs(replica: MemoryReplica): number {
    return this.#clocks.get(replica) ?? 0
  }

  say(who: string, what: string): void {
    this.lines.push(`${who} ${what}`)
  }

  /** Advances only this replica's clock, up to the given time. */
  passTime(replica: MemoryReplica, untilMs: number): void {
    for (;;) {
      const { config, name, state } = replica
      const failing = this.#unanswered.find(({ by }) => by === name)
      const nextMs = Math.min(
        nextDeadlineMs(config, state, this.nowMs(replica)),
        failing?.atMs ?? Infinity,
        untilMs,
      )
      this.#clocks.set(replica, nextMs)
      if (failing !== undefined && failing.atMs <= nextMs) {
        this.#unanswered = this.#unanswered.filter((one) => one !== failing)
        failing.fail()
      }
      replica.handle({ kind: 'tick' })
      if (nextMs >= untilMs) return
    }
  }

  /** Advances all replicas' clocks by the given time, delivering messages along the way. */
  passTimeForAll(forMs: number): void {
    for (let passedMs = 0; passedMs < forMs; passedMs += STEP_MS) {
      for (const replica of this.replicas) {
        if (replica.isRunning) this.passTime(replica, this.nowMs(replica) + STEP_MS)
      }
      this.deliverAll()
    }
  }

  afterDisk(replica: MemoryReplica, work: () => void): void {
    this.#disks.set(replica, [...(this.#disks.get(replica) ?? []), work])
  }

  /** Completes the replica's oldest disk operation. Returns false if there is none. */
  turnDisk(replica: MemoryReplica): boolean {
    const [first, ...others] = this.#disks.get(replica) ?? []
    this.#disks.set(replica, others)
    first?.()
    return first !== undefined
  }

  /** Completes all disk operations, unless disks are slow. */
  settleDisks(): void {
    if (this.isDiskSlow) return
    while (this.replicas.some((replica) => this.turnDisk(replica)));
  }

  /**
   * Delivers messages until none are left or the optional predicate is true. Messages that the test scenario is
   * holding back are skipped.
   */
  deliverAll(isDone: () => boolean = () => false): void {
    for (let count = 0; count < MESSAGES_MAX; count++) {
      if (isDone()) return
      const message = this.flight.next()
      if (message === undefined) return
      message.arrive()
      this.settleDisks()
    }
    throw new Error(`more than ${MESSAGES_MAX} messages: ${this.lines.slice(-6).join('\n')}`)
  }

  /** Stops a replica. Requesters notice a process exit immediately, but a power failure only by timeout. */
  stop(replica: MemoryReplica, isPowerCut: boolean): void {
    replica.stop(isPowerCut ? 0 : 1)
    this.#disks.delete(replica)
    for (const [inbound, { api, by, fail, of }] of this.#asked) {
      if (of !== replica) continue
      this.#asked.delete(inbound)
      if (!isPowerCut) this.flight.add({ from: of.name, to: by, api, arrive: fail, fail })
      else if (by !== 'admin') {
        const asking = this.named(by)
        const atMs = this.nowMs(asking) + asking.config.requestTimeoutMs
        this.#unanswered = [...this.#unanswered, { by, atMs, fail }]
      }
    }
  }

  /** Sends a request to a replica from a simulated admin client. */
  ask(replica: MemoryReplica, request: RaftRequest): void {
    const inbound = this.#inbound++
    const answer = (response: RaftResponse): void =>
      this.say(replica.name, `→ admin: ${textOfResponse(response)}`)
    const fail = (): void => this.say(replica.name, '→ admin: the connection ends')
    this.#asked.set(inbound, { by: 'admin', of: replica, api: request.api, answer, fail })
    replica.handle({ kind: 'request', from: inbound, request })
  }

  send(from: MemoryReplica, id: number, to: Peer, request: RaftRequest): void {
    const of = this.named(to.host)
    const { incarnation } = from
    const api = apiOf(request)
    const isThere = (): boolean => of.config.endpoints.some(({ port }) => port === to.port)
    this.say(from.name, `→ ${isThere() ? of.name : addressOf(to)}: ${textOfRequest(request)}`)
    const isAwaited = (): boolean => from.isRunning && from.incarnation === incarnation
    const fail = (failure: 'refused' | 'unreachable' | 'unsupported'): void => {
      if (isAwaited()) from.handle({ kind: 'failed', to: id, failure })
    }
    const answer = (response: RaftResponse): void => {
      const arrive = (): void => {
        if (this.#isCut(of.name, from.name)) return fail('unreachable')
        if (isAwaited()) from.handle({ kind: 'response', to: id, response })
      }
      this.flight.add({ from: of.name, to: from.name, api, arrive, fail })
    }
    const arrive = (): void => {
      if (this.#isCut(of.name, from.name)) return fail('unreachable')
      if (!of.isRunning || !isThere()) return fail('refused')
      const inbound = this.#inbound++
      this.#asked.set(inbound, {
        by: from.name,
        of,
        api,
        answer,
        fail: () => fail('unreachable'),
      })
      of.handle({ kind: 'request', from: inbound, request })
    }
    this.flight.add({ from: from.name, to: of.name, api, arrive, fail })
  }

  reply(from: MemoryReplica, to: number, response: RaftResponse): void {
    const { answer, api, by } = this.#asked.get(to)!
    this.#asked.delete(to)
    if (by !== 'admin') this.say(from.name, `→ ${by}: ${textOfResponse(response, api)}`)
    answer(response)
  }

  onStep(replica: MemoryReplica, { before }: StepTaken): void {
    for (const change of changesOf(before, replica.state)) this.say(replica.name, change)
  }

  onEffect(replica: MemoryReplica, effect: RaftEffect): void {
    const text = textOfEffect(effect)
    if (text !== undefined) this.say(replica.name, text)
  }

  #isCut(...names: readonly string[]): boolean {
    return names.some((name) => this.cutOff.has(name))
  }
}
