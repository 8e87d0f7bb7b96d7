import type { RaftService } from '@samsa/raft'
import type { RaftRequest, ReplicaKey, VoteRequest } from '@samsa/raft/core'

const nameOf = ({ directoryId, id }: ReplicaKey): string => `n${id} (${directoryId})`

/**
 * Returns the replica that sent a Vote, Fetch or FetchSnapshot request, and the epoch in that request. Other
 * requests have no directory ID to identify the sender, so they return undefined.
 */
function senderOf(request: RaftRequest): readonly [who: ReplicaKey, epoch: number] | undefined {
  if (request.api === 'Vote') return [request.candidate, request.epoch]
  if (request.api === 'Fetch' || request.api === 'FetchSnapshot') {
    return [request.replica, request.epoch]
  }
  return undefined
}

/**
 * Checks that replicas persist what they have sent to each other, across any crash: at most one vote per epoch, and
 * no restart in an epoch below one that they have announced.
 */
export class VoteChecker {
  readonly #votes: Map<string, string>
  readonly #epochs: Map<string, number>

  constructor() {
    this.#votes = new Map()
    this.#epochs = new Map()
  }

  /** Wraps a Raft replica's request handler, so that the test can observe its requests and responses. */
  observe(replica: ReplicaKey, raft: RaftService): RaftService {
    return {
      handle: (request, respond) => {
        const sender = senderOf(request)
        if (sender !== undefined) this.#recordEpoch(...sender)
        // A Vote request shows that the candidate has voted for itself, so record that vote.
        const vote = request.api === 'Vote' && !request.isPreVote ? request : undefined
        if (vote !== undefined) this.#recordVote(vote.candidate, vote)
        raft.handle(request, (response) => {
          if ('epoch' in response) this.#recordEpoch(replica, response.epoch)
          if (vote !== undefined && response.api === 'Vote' && response.isGranted) {
            this.#recordVote(replica, vote)
          }
          respond(response)
        })
      },
    }
  }

  /** Checks that a replica that restarts on the same disk is not in a lower epoch than one it has already announced. */
  restarted(replica: ReplicaKey, epoch: number): void {
    const announced = this.#epochs.get(nameOf(replica)) ?? 0
    if (epoch >= announced) return
    throw new Error(
      `${nameOf(replica)} restarted in epoch ${epoch}, but had already announced epoch ${announced}`,
    )
  }

  #recordEpoch(replica: ReplicaKey, epoch: number): void {
    const name = nameOf(replica)
    if (epoch > (this.#epochs.get(name) ?? 0)) this.#epochs.set(name, epoch)
  }

  #recordVote(voter: ReplicaKey, { candidate, epoch }: VoteRequest): void {
    const vote = `${nameOf(voter)} in epoch ${epoch}`
    const first = this.#votes.get(vote)
    const its = nameOf(candidate)
    if (first === undefined) this.#votes.set(vote, its)
    else if (first !== its) throw new Error(`${vote} voted for both ${first} and ${its}`)
  }
}
