import { leaderEpoch, nodeId, offset, uuid, ZERO_UUID } from '@samsa/base'
import type { Prng } from '@samsa/testkit'
import type {
  LeaderInfo,
  OffsetAndEpoch,
  RaftRequest,
  RaftResponse,
  ReplicaKey,
  VoterEndpoint,
} from '../../../src/core/index.ts'
import { configOf } from './memory-config.ts'

/** Generates well-formed messages that no healthy replica would send, with arbitrary ids, epochs and offsets. */
export class HostileMessages {
  readonly #random: Prng

  /**
   * Returns the offset and epoch of the Raft replica under test. Generated messages use values near them, so that
   * the replica is more likely to accept them.
   */
  readonly #listener: () => OffsetAndEpoch

  constructor(random: Prng, listener: () => OffsetAndEpoch) {
    this.#random = random
    this.#listener = listener
  }

  request(): RaftRequest {
    const random = this.#random
    const epoch = this.#epoch()
    const replica = this.#replica()
    const voter = random.chance(0.5) ? null : this.#replica()
    const notice = { epoch, leaderId: this.#id(), leaderEndpoints: this.#endpoints() }
    const timeoutMs = random.integer(3000) - 1
    return random.pick<RaftRequest>([
      {
        api: 'Vote',
        epoch,
        candidate: replica,
        voter,
        logEnd: this.#place(),
        isPreVote: random.chance(0.5),
      },
      { api: 'BeginQuorumEpoch', ...notice, voter },
      { api: 'EndQuorumEpoch', ...notice, successors: [replica, this.#replica()] },
      {
        api: 'Fetch',
        epoch,
        replica,
        logEnd: this.#place(),
        highWatermark: random.pick([-1, 0, 5, Infinity]),
        waitMsMax: timeoutMs,
        bytesMax: random.integer(100),
      },
      {
        api: 'FetchSnapshot',
        epoch,
        replica,
        snapshot: this.#place(),
        position: random.integer(9) - 1,
        bytesMax: 100,
      },
      {
        api: 'AddRaftVoter',
        voter: replica,
        endpoints: this.#endpoints(),
        timeoutMs,
        ackWhenCommitted: random.chance(0.5),
      },
      { api: 'RemoveRaftVoter', voter: replica },
      {
        api: 'UpdateRaftVoter',
        epoch,
        voter: replica,
        endpoints: this.#endpoints(),
        kraftVersionMin: random.integer(3) - 1,
        kraftVersionMax: random.integer(3) - 1,
      },
      { api: 'ApiVersions' },
    ])
  }

  /** Generates a random response. It usually belongs to the given API, but sometimes to another one. */
  response(api: RaftRequest['api']): RaftResponse {
    const random = this.#random
    const answer: LeaderInfo = {
      error: random.pick(['NONE', 'NONE', 'NONE', 'FENCED_LEADER_EPOCH', 'NOT_LEADER_OR_FOLLOWER']),
      epoch: this.#epoch(),
      leaderId: this.#id(),
      leaderEndpoints: this.#endpoints(),
    }
    const { error } = answer
    const bytes = new Uint8Array(random.integer(3))
    switch (api) {
      case 'Vote':
        return { api, ...answer, isGranted: random.chance(0.7) }
      case 'Fetch':
        return {
          api,
          ...answer,
          highWatermark: this.#place().offset,
          logStartOffset: this.#place().offset,
          diverging: random.chance(0.3) ? this.#place() : null,
          snapshot: random.chance(0.3) ? this.#place() : null,
          records: bytes,
        }
      case 'FetchSnapshot':
        return {
          api,
          ...answer,
          snapshot: this.#place(),
          sizeBytes: random.integer(4),
          position: random.integer(3),
          bytes,
        }
      case 'AddRaftVoter':
      case 'RemoveRaftVoter':
        return { api, error, message: null }
      case 'ApiVersions':
        return { api, error, kraftVersionMin: 0, kraftVersionMax: random.integer(2) }
      case 'BeginQuorumEpoch':
      case 'EndQuorumEpoch':
      case 'UpdateRaftVoter':
        return { api, ...answer }
    }
  }

  #epoch(): ReturnType<typeof leaderEpoch> {
    return leaderEpoch(Math.max(0, this.#listener().epoch + this.#random.between(-2, 2)))
  }

  #id(): ReturnType<typeof nodeId> {
    return nodeId(this.#random.between(-2, 4))
  }

  #replica(): ReplicaKey {
    const id = this.#random.between(1, 4)
    const directories = [ZERO_UUID, configOf(id).self.directoryId, uuid('xxxxxxxxxxxxxxxxxxxxxA')]
    return { id: this.#id(), directoryId: this.#random.pick(directories) }
  }

  #endpoints(): readonly VoterEndpoint[] {
    return this.#random.chance(0.3) ? [] : configOf(this.#random.between(1, 4)).endpoints
  }

  #place(): OffsetAndEpoch {
    return {
      offset: offset(Math.max(-1, this.#listener().offset + this.#random.between(-3, 2))),
      epoch: leaderEpoch(Math.max(0, this.#epoch() - this.#random.integer(3))),
    }
  }
}
