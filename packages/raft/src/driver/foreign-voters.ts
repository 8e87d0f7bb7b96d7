import { leaderEpoch, type Logger, NO_NODE_ID } from '@samsa/base'
import {
  isOnlyVoter,
  latestVoters,
  type RaftRequest,
  type RaftResponse,
  type RaftState,
  type ReplicaKey,
} from '../core/index.ts'

/** Names no epoch and no leader: the sender would follow them. */
const REFUSAL = {
  error: 'INVALID_REQUEST',
  epoch: leaderEpoch(0),
  leaderId: NO_NODE_ID,
  leaderEndpoints: [],
} as const

/**
 * Keeps the only static voter out of the elections of nodes that have another list of voters. It wins every
 * epoch that it hears of by its own vote, and they would then follow a log that lacks what they have committed.
 * To them a refusal is the same as a lost request.
 */
export class ForeignVoters {
  readonly #self: ReplicaKey
  readonly #logger: Logger
  #hasLogged: boolean

  constructor(self: ReplicaKey, logger: Logger) {
    this.#self = self
    this.#logger = logger
    this.#hasLogged = false
  }

  /** Undefined where the core answers the request. */
  refuse(state: RaftState, request: RaftRequest): RaftResponse | undefined {
    const { api } = request
    if (api !== 'Vote' && api !== 'BeginQuorumEpoch' && api !== 'EndQuorumEpoch') return undefined
    const { kraftVersion, voters } = latestVoters(state.voters)
    // Where voters can change, one that was removed learns of it from the answer.
    if (kraftVersion > 0 || !isOnlyVoter(voters, this.#self)) return undefined
    this.#logOnce(api === 'Vote' ? request.candidate.id : request.leaderId)
    return api === 'Vote' ? { api, ...REFUSAL, isGranted: false } : { api, ...REFUSAL }
  }

  #logOnce(senderId: number): void {
    if (this.#hasLogged) return
    this.#hasLogged = true
    this.#logger.log(
      'error',
      `node ${senderId} acts as a voter and is refused, since node ${this.#self.id} is the only voter here: give all nodes ` +
        'the same controller.quorum.voters, and if this node was formatted to replace one of their voters, empty its ' +
        'log directories first',
    )
  }
}
