import type { RaftEvent, RaftState } from '../../../src/core/index.ts'
import type { MemoryReplica, StepTaken } from './memory-replica.ts'

/**
 * The rare events that injected faults are meant to cause. If one never occurs over all seeds, coverage is
 * incomplete.
 */
export const RARITIES = [
  'a log is truncated',
  'a log is truncated again before it grows',
  'a snapshot replaces a log',
  'the leader deletes a snapshot that is being fetched',
  'a pre-vote is rejected',
  'a vote is rejected',
  'two candidates compete in one epoch',
  'a candidate runs out of time',
  'a leader resigns because a majority stopped fetching',
  'a leader learns of a later one',
  'a leader restarts and resigns',
  'voters change while a replica is gone',
  'a truncation reverts a voter change',
  'a removed leader resigns',
  'a voter change is rejected while another is in progress',
  'a new disk becomes a voter by itself',
  'static voters are finalized',
  'a voter loses acknowledged records',
  'a stalled process resumes',
] as const

export type Rarity = (typeof RARITIES)[number]

/** Counts how often each rare event has occurred in the randomized fault runs. */
export class Sometimes {
  readonly counts: Map<Rarity, number>
  /** The replicas whose last log change was a truncation. */
  readonly #cut: Set<string>

  constructor() {
    this.counts = new Map(RARITIES.map((rarity) => [rarity, 0]))
    this.#cut = new Set()
  }

  note(rarity: Rarity, isSo = true): void {
    if (isSo) this.counts.set(rarity, this.counts.get(rarity)! + 1)
  }

  add(other: Sometimes): void {
    for (const [rarity, count] of other.counts) {
      this.counts.set(rarity, this.counts.get(rarity)! + count)
    }
  }

  get missing(): readonly Rarity[] {
    return RARITIES.filter((rarity) => this.counts.get(rarity) === 0)
  }

  /**
   * Counts the rare situations, such as a stalled process resuming, that occur while a simulated replica processes
   * one event. The last argument is true if some replica is stopped, stalled or isolated.
   */
  onStep(replica: MemoryReplica, taken: StepTaken, isOneGone: boolean): void {
    this.#noteEvent(taken.event, taken.before)
    this.#noteRole(replica, taken)
    this.#noteLog(replica, taken, isOneGone)
  }

  #noteEvent(event: RaftEvent, { epoch, role }: RaftState): void {
    if (event.kind === 'stalled') this.note('a stalled process resumes')
    if (event.kind === 'request' && event.request.api === 'Vote') {
      const { epoch: theirs, isPreVote } = event.request
      const isRival = role.name === 'candidate' && !isPreVote && theirs === epoch
      this.note('two candidates compete in one epoch', isRival)
    }
    if (event.kind !== 'response') return
    const { response } = event
    if (response.api === 'Vote' && response.error === 'NONE' && !response.isGranted) {
      this.note('a pre-vote is rejected', role.name === 'prospective')
      this.note('a vote is rejected', role.name === 'candidate')
    }
    const isJoined = response.api === 'AddRaftVoter' && response.error === 'NONE'
    this.note('a new disk becomes a voter by itself', isJoined)
    const isGone = response.api === 'FetchSnapshot' && response.error === 'SNAPSHOT_NOT_FOUND'
    this.note('the leader deletes a snapshot that is being fetched', isGone)
  }

  #noteRole({ state }: MemoryReplica, { before, event }: StepTaken): void {
    const [left, role] = [before.role.name, state.role.name]
    if (left === role) return
    const isSilent = left === 'leader' && role === 'resigned' && event.kind === 'tick'
    this.note('a leader resigns because a majority stopped fetching', isSilent)
    const isLater = left === 'leader' && state.epoch > before.epoch
    this.note('a leader learns of a later one', isLater)
    this.note('a candidate runs out of time', left === 'candidate' && role === 'prospective')
  }

  #noteLog(
    { config, name, state }: MemoryReplica,
    { before, effects }: StepTaken,
    isOneGone: boolean,
  ): void {
    for (const effect of effects) {
      if (effect.kind === 'truncate') {
        this.note('a log is truncated')
        this.note('a log is truncated again before it grows', this.#cut.has(name))
        this.#cut.add(name)
        const isChanged = state.voters.length < before.voters.length
        this.note('a truncation reverts a voter change', isChanged)
      }
      if (effect.kind === 'appendFetched' || effect.kind === 'lead') this.#cut.delete(name)
      if (effect.kind === 'storeSnapshot') {
        this.note('a snapshot replaces a log', effect.isLast)
      }
      if (effect.kind === 'appendVoters') {
        this.note('static voters are finalized', effect.kraftVersion === 1)
        this.note('voters change while a replica is gone', isOneGone)
      }
    }
    const isOut = before.role.name === 'leader' && state.role.name === 'resigned'
    const isVoter = (of: RaftState): boolean =>
      of.voters.at(-1)!.voters.some(({ id }) => id === config.self.id)
    this.note('a removed leader resigns', isOut && !isVoter(state))
  }
}
