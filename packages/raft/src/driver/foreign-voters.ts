import { leaderEpoch, type Logger, NO_NODE_ID } from '@samsa/base'
import {
  isOnlyVoter,
  latestVoters,
  type RaftRequest,
  type RaftResponse,
  type RaftState,
  type ReplicaKey,
} from '../core/index.ts'

/**
 * The response to an election request from a node with a different voter list. It omits this node's epoch and KRaft
 * leader, because the sender would otherwise follow that leader.
 */
const REJECTION = {
  error: 'INVALID_REQUEST',
  epoch: leaderEpoch(0),
  leaderId: NO_NODE_ID,
  leaderEndpoints: [],
} as const

/**
 * Rejects election requests from other nodes if this node is configured as the only static voter. Otherwise this
 * node would win every election with its own vote, and the others would follow its log, which lacks their committed
 * records. They treat a rejection like a lost request.
 */
export class ForeignVoters {
  readonly #self: ReplicaKey
  readonly #logger: Logger
  #hasLogged = false

  constructor(self: ReplicaKey, logger: Logger) {
    this.#self = self
    this.#logger = logger
  }

  /**
   * Returns an error response if the election request must be rejected, or undefined if it should be processed
   * normally.
   */
  maybeReject(state: RaftState, request: RaftRequest): RaftResponse | undefined {
    const { api } = request
    if (api !== 'Vote' && api !== 'BeginQuorumEpoch' && api !== 'EndQuorumEpoch') return undefined
    const { kraftVersion, voters } = latestVoters(state.voters)
    // With dynamic voters, do not reject the request. The sender may be a removed voter, which needs the normal
    // response to learn of its removal.
    if (kraftVersion > 0 || !isOnlyVoter(voters, this.#self)) return undefined
    this.#logOnce(api === 'Vote' ? request.candidate.id : request.leaderId)
    return api === 'Vote' ? { api, ...REJECTION, isGranted: false } : { api, ...REJECTION }
  }

  #logOnce(senderId: number): void {
    if (this.#hasLogged) return
    this.#hasLogged = true
    this.#logger.log(
      'error',
      `rejected node ${senderId}, which acts as a voter although node ${this.#self.id} is the only voter ` +
        'here: give all nodes the same controller.quorum.voters, and if this node was formatted to replace ' +
        'one of their voters, empty its log directories first',
    )
  }
}
