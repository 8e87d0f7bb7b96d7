import { NO_OFFSET, type NodeId, type Offset, type Uuid } from '@samsa/base'
import type { PartitionImage } from '@samsa/metadata'
import type { ProposingPartition } from '../in-sync/in-sync-changes.ts'
import {
  expansionOf,
  outcomeOf,
  type ProposalAnswer,
  settled,
  shrinkOf,
} from '../in-sync/proposals.ts'
import type { ReplicaEnvironment } from './partition-environment.ts'
import { committedEndOf } from './role/committed-end.ts'
import {
  fetched,
  type FollowerIdentity,
  type FollowerProgress,
  isStaleLife,
  rested,
} from './role/follower-progress.ts'
import { lowWatermarkOf } from './role/low-watermark.ts'
import {
  begun,
  followerIn,
  type InSyncProposal,
  type Leading,
  minInSyncOf,
  type Role,
  roleOf,
  unassigned,
  withProgress,
} from './role/role.ts'

/** The leader's log and high watermark when a follower fetches from `at` on. */
export interface FetchedLog {
  readonly at: Offset
  /** Of the follower's log. */
  readonly logStartOffset: Offset
  readonly logEndOffset: Offset
  readonly highWatermark: Offset
}

/**
 * What this node knows of the replicas of one partition: its own role, and as the leader how far the others
 * are. Keeps the state that the functions in `role/` and `in-sync/` decide about.
 */
export class PartitionReplicas implements ProposingPartition {
  readonly topicId: Uuid
  readonly partition: number
  readonly #environment: ReplicaEnvironment
  readonly #onInSyncAnswer: () => void
  #role: Role

  /** `onInSyncAnswer`: the controller has answered, and other replicas may be in sync. */
  constructor(
    topicId: Uuid,
    partition: number,
    environment: ReplicaEnvironment,
    onInSyncAnswer: () => void,
  ) {
    this.topicId = topicId
    this.partition = partition
    this.#environment = environment
    this.#onInSyncAnswer = onInSyncAnswer
    this.#role = unassigned
  }

  get role(): Role {
    return this.#role
  }

  /** Undefined while another node leads, or none. */
  get leading(): Leading | undefined {
    return this.#role.name === 'leading' ? this.#role : undefined
  }

  /** False, and nothing changes, for metadata that is older than what is known. */
  apply(image: PartitionImage): boolean {
    if (image.partitionEpoch < this.#role.partitionEpoch) return false
    this.#become(roleOf(image, this.#environment.nodeId, this.#role))
    return true
  }

  /** This node can lead now, with the log as it is. */
  begin(role: Leading, logEndOffset: Offset): void {
    this.#role = begun(role, logEndOffset, this.#environment.clock.monotonicMs())
  }

  /** How far the high watermark may rise; −1 under min ISR, so that eligible leader replicas lack nothing (KIP-966). */
  committedEnd(role: Leading, logEndOffset: Offset, minInSync: number): Offset {
    if (role.inSync.length < minInSyncOf(role, minInSync)) return NO_OFFSET
    if (role.followers.length === 0) return logEndOffset
    const { brokers, clock, replicaLagMsMax } = this.#environment
    const caughtUpSinceMs = clock.monotonicMs() - replicaLagMsMax
    return committedEndOf(role, logEndOffset, brokers(), caughtUpSinceMs)
  }

  lowWatermark(role: Leading, logStartOffset: Offset): Offset {
    return lowWatermarkOf(role, logStartOffset, this.#environment.brokers())
  }

  /**
   * What was known of the follower before; undefined, and nothing is noted, for a request from a life of its
   * node that is over.
   */
  noteFetch(follower: FollowerIdentity, log: FetchedLog): FollowerProgress | undefined {
    const { brokers, clock } = this.#environment
    const { id, brokerEpoch } = follower
    const role = this.leading
    const known = role && followerIn(role, id)
    if (role === undefined || known === undefined || isStaleLife(follower, brokers())) {
      return undefined
    }
    const { at, logStartOffset, logEndOffset, highWatermark } = log
    const nowMs = clock.monotonicMs()
    const fetch = { brokerEpoch, at, logStartOffset, logEndOffset, nowMs }
    const next = withProgress(role, fetched(known, fetch))
    this.#role = next
    this.#propose(next, expansionOf(next, id, highWatermark, brokers()))
    return known
  }

  /** A follower that had everything went on asking for more until `untilMs`, which was not noted. */
  noteRest(id: NodeId, untilMs: number): void {
    const role = this.leading
    const known = role && followerIn(role, id)
    if (role && known) this.#role = withProgress(role, rested(known, untilMs))
  }

  /** Followers that have not caught up since `sinceMs` are to leave the replicas in sync. */
  dropLagging(role: Leading, logEndOffset: Offset, sinceMs: number): void {
    this.#propose(role, shrinkOf(role, logEndOffset, sinceMs))
  }

  onProposalAnswer(proposal: InSyncProposal, answer: ProposalAnswer): boolean {
    const role = this.leading
    if (role?.proposal !== proposal) return false
    const outcome = outcomeOf(role, answer)
    this.#become(settled(role, answer, outcome))
    if (outcome !== 'committed') this.#environment.inSyncCounts.failures++
    this.#onInSyncAnswer()
    return outcome === 'again'
  }

  #propose(role: Leading, proposal: InSyncProposal | undefined): void {
    const { inSyncChanges } = this.#environment
    if (proposal === undefined || inSyncChanges === undefined) return
    this.#role = { ...role, proposal }
    inSyncChanges.propose(this)
  }

  #become(role: Role): void {
    const before = this.#role
    this.#role = role
    if (before.name !== 'leading' || role.name !== 'leading') return
    const { inSyncCounts } = this.#environment
    if (role.inSync.length < before.inSync.length) inSyncCounts.shrinks++
    if (role.inSync.length > before.inSync.length) inSyncCounts.expands++
  }
}
