import { offset } from '@samsa/base'
import { Prng } from '@samsa/testkit'
import {
  emptyLog,
  endOf,
  initialState,
  initialVoters,
  type LogView,
  type RaftEffect,
  type RaftEvent,
  type RaftRequest,
  type RaftState,
  step,
  type VotersChange,
} from '../../../src/core/index.ts'
import { truncatedLog } from '../../../src/core/log-view.ts'
import { HostileMessages } from './hostile-messages.ts'
import { configOf, formattedFor } from './memory-config.ts'

/**
 * The actions of the Raft state machine that change the log. The test reports their completion with a `settled`
 * event.
 */
const CHANGES_LOG: ReadonlySet<string> = new Set([
  'appendFetched',
  'stepDown',
  'storeSnapshot',
  'truncate',
])

/** A test fixture: one KRaft replica that receives random messages. Its own log and disk are healthy. */
export class LoneReplica {
  readonly #random: Prng
  readonly #words: HostileMessages
  readonly #config: ReturnType<typeof configOf>
  #state: RaftState
  #nowMs: number
  #inbound: number
  /** The API of each outbound request, by request id. */
  readonly #asked: Map<number, RaftRequest['api']>
  /**
   * The log change, such as a truncation, that the Raft state machine has requested and that the test has not
   * completed yet.
   */
  #pending: RaftEffect | undefined
  hasFailed: boolean

  constructor(seed: number) {
    this.#random = new Prng(seed)
    this.#words = new HostileMessages(this.#random, () => ({
      offset: this.#state.log.endOffset,
      epoch: this.#state.epoch,
    }))
    this.#config = { ...configOf(1, 0, [2, 3]), isJoining: this.#random.chance(0.3) }
    const voters = [[1, 2, 3], [1, 2], [2, 3], [1]][seed % 4]!
    const formatted = formattedFor(voters, seed % 2)
    const history = initialVoters(formatted.voters, formatted.kraftVersion)
    const isNew = seed % 3 === 0
    const found = { election: undefined, log: emptyLog, isNew, voters: history }
    this.#state = initialState(this.#config, found, 0, seed)
    this.#nowMs = 0
    this.#inbound = 1
    this.#asked = new Map()
    this.#pending = undefined
    this.hasFailed = false
  }

  /** Passes one random Raft event to the replica and returns its new state. */
  live(): RaftState {
    this.#nowMs += this.#random.chance(0.2) ? this.#random.fraction() * 2000 : 1
    const before = this.#state
    const { effects, state } = step(this.#config, before, this.#next(), this.#nowMs)
    this.#state = state
    if (state.epoch < before.epoch || state.highWatermark < before.highWatermark) {
      throw new Error('the epoch or high watermark decreased')
    }
    for (const effect of effects) this.#take(effect)
    return state
  }

  #take(effect: RaftEffect): void {
    if (effect.kind === 'send') this.#asked.set(effect.id, effect.request.api)
    if (effect.kind === 'fail') this.hasFailed = true
    if (!CHANGES_LOG.has(effect.kind)) return
    if (this.#pending !== undefined && this.#pending.kind !== 'stepDown') {
      throw new Error(`${effect.kind} was emitted during ${this.#pending.kind}`)
    }
    this.#pending = effect
  }

  #next(): RaftEvent {
    const random = this.#random
    const { log, role } = this.#state
    if (this.#pending !== undefined && random.chance(0.3)) return this.#settled(this.#pending)
    if (role.name === 'leader' && random.chance(0.2)) {
      const endOffset = offset(log.endOffset + 1)
      return random.chance(0.5)
        ? { kind: 'written', endOffset, voters: [] }
        : { kind: 'flushed', offset: log.endOffset }
    }
    const [asked] = random.chance(0.5) ? this.#asked : []
    if (asked !== undefined) {
      const [to, api] = asked
      this.#asked.delete(to)
      if (random.chance(0.1)) return { kind: 'failed', to, failure: 'refused' }
      return { kind: 'response', to, response: this.#words.response(api) }
    }
    const kind = random.pick([
      'tick',
      'request',
      'request',
      'request',
      'stalled',
      'resign',
    ] as const)
    if (kind === 'stalled') return { kind, forMs: random.fraction() * 5000 }
    if (kind !== 'request') return { kind }
    return { kind, from: this.#inbound++, request: this.#words.request() }
  }

  #settled(effect: RaftEffect): RaftEvent {
    this.#pending = undefined
    const { epoch, log, voters: history } = this.#state
    const isRefused = effect.kind === 'appendFetched' && this.#random.chance(0.5)
    const reported = {
      kind: 'settled',
      voters: [],
      isReplaced: false,
      isRejected: isRefused,
    } as const
    if (effect.kind === 'truncate') return { ...reported, log: truncatedLog(log, effect.endOffset) }
    if (effect.kind === 'storeSnapshot' && effect.isLast) {
      const { snapshot } = effect
      const end = { startOffset: snapshot.offset, endOffset: snapshot.offset }
      const snapshots = { oldestSnapshot: snapshot, newestSnapshot: snapshot }
      const begun: LogView = { ...end, flushedOffset: snapshot.offset, epochs: [], ...snapshots }
      return { ...reported, log: begun, isReplaced: true }
    }
    if (effect.kind !== 'appendFetched' || isRefused) return { ...reported, log }
    const isNew = endOf(log).epoch !== epoch || log.epochs.length === 0
    const epochs = isNew ? [...log.epochs, { epoch, startOffset: log.endOffset }] : log.epochs
    const endOffset = offset(log.endOffset + 1)
    const change: VotersChange = {
      offset: log.endOffset,
      voters: formattedFor(this.#random.pick([[1, 2, 3], [2, 3], [1], [4]]), 1).voters,
      kraftVersion: 1,
    }
    const voters = history.length < 9 && this.#random.chance(0.3) ? [change] : []
    return { ...reported, log: { ...log, epochs, endOffset, flushedOffset: endOffset }, voters }
  }
}
