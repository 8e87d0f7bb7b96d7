import { NO_NODE_ID, type NodeId, ZERO_UUID } from '@samsa/base'
import type { RaftConfig } from './config.ts'
import type { Election, RaftEffect } from './effects.ts'
import type { InboundId } from './events.ts'
import type { LeaderInfo, RaftError, RaftResponse } from './messages.ts'
import type { ReplicaKey } from './replica-key.ts'
import type { RaftState } from './state.ts'
import { isElectable, latestVoters } from './voter-history.ts'
import { isVoter, type VoterSet } from './voter-set.ts'

/** The result of applying a Raft event: the replica's new state and the actions to perform. */
export interface Step {
  readonly state: RaftState
  readonly effects: readonly RaftEffect[]
}

/**
 * Collects the new Raft state and the actions to perform while one event is processed. Actions that follow from a
 * state change are added at the end by comparing the old and new state, so that no transition can forget them.
 */
export class StepContext {
  readonly config: RaftConfig
  readonly before: RaftState
  readonly nowMs: number
  state: RaftState
  readonly #effects: RaftEffect[] = []

  constructor(config: RaftConfig, state: RaftState, nowMs: number) {
    this.config = config
    this.before = state
    this.nowMs = nowMs
    this.state = state
  }

  /** The voter set as of the log end. */
  get voters(): VoterSet {
    return latestVoters(this.state.voters).voters
  }

  get isVoter(): boolean {
    return isVoter(this.voters, this.config.self)
  }

  /**
   * Whether this replica is eligible to become the KRaft leader. The caller must check separately whether a log
   * write is in progress.
   */
  get isElectable(): boolean {
    const { highWatermark, voters } = this.state
    return isElectable(voters, highWatermark, this.config.self)
  }

  update(changes: Partial<RaftState>): void {
    this.state = { ...this.state, ...changes }
  }

  emit(effect: RaftEffect): void {
    this.#effects.push(effect)
  }

  reply(to: InboundId, response: RaftResponse): void {
    this.emit({ kind: 'reply', to, response })
  }

  /** Returns the error, epoch and leader fields that Raft responses have in common. */
  leaderInfo(error: RaftError = 'NONE'): LeaderInfo {
    const { epoch, leaderEndpoints, role } = this.state
    // Name the KRaft leader in a response only if the requester can reach it: either the leader's address is known,
    // or this replica is the leader.
    const isKnown = role.name === 'leader' || leaderEndpoints.length > 0
    const leaderId = isKnown ? this.state.leaderId : NO_NODE_ID
    return { error, epoch, leaderId, leaderEndpoints }
  }

  /** Returns a random non-negative integer below the given limit, from the xorshift generator in the Raft state. */
  random(below: number): number {
    let next = this.state.random
    next ^= next << 13
    next ^= next >>> 17
    next ^= next << 5
    next >>>= 0
    this.update({ random: next })
    return below <= 1 ? 0 : next % below
  }

  /**
   * Returns a random time between one and two election timeouts from now, so that replicas rarely start elections
   * together.
   */
  electionDeadline(): number {
    const { electionTimeoutMs } = this.config
    return this.nowMs + electionTimeoutMs + this.random(electionTimeoutMs)
  }

  finish(): Step {
    const { before, state } = this
    const effects = this.#effects
    if (hasNewElection(before, state)) {
      effects.unshift({ kind: 'persist', election: electionOf(state) })
    }
    if (state.highWatermark > before.highWatermark) {
      effects.push({ kind: 'commit', highWatermark: state.highWatermark })
    }
    if (before.newLog !== null && state.newLog === null) effects.push({ kind: 'caughtUp' })
    const { self } = this.config
    const leaderId = leaderOf(state, self)
    if (leaderId !== leaderOf(before, self) || state.epoch !== before.epoch) {
      effects.push({ kind: 'leaderChange', leaderId, epoch: state.epoch })
    }
    return { state, effects }
  }
}

export function electionOf({ epoch, leaderId, voted }: RaftState): Election {
  return {
    epoch,
    leaderId,
    votedId: voted?.id ?? NO_NODE_ID,
    votedDirectoryId: voted?.directoryId ?? ZERO_UUID,
  }
}

function hasNewElection(before: RaftState, after: RaftState): boolean {
  if (before.epoch !== after.epoch || before.leaderId !== after.leaderId) return true
  return before.voted !== after.voted
}

/**
 * Returns the current KRaft leader's ID. There is no leader if the stored ID is this replica's own, but the replica
 * has since resigned or lost its disk.
 */
export function leaderOf({ leaderId, role }: RaftState, self: ReplicaKey): NodeId {
  return leaderId === self.id && role.name !== 'leader' ? NO_NODE_ID : leaderId
}
