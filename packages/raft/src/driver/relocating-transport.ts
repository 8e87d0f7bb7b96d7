import { addressText, type Clock, type Logger, type NodeId, ZERO_UUID } from '@samsa/base'
import type { Peer, RaftConfig, RaftRequest } from '../core/index.ts'
import type { RaftOutcome, RaftTransport } from '../transport.ts'

export interface RelocatingTransportOptions {
  readonly transport: RaftTransport
  readonly clock: Clock
  readonly logger: Logger
  readonly config: Pick<RaftConfig, 'bootstrap' | 'electionTimeoutMs' | 'staticPeers'>
}

/** A voter whose actual address differs from its address in the metadata log. */
interface Relocation {
  /**
   * The voter's outdated address in the metadata log. Once the log records a different one, requests are no longer
   * redirected.
   */
  readonly stored: string
  readonly found: Peer
}

/**
 * Finds voters of a dynamic quorum that have changed address. If a voter is not at its address in the metadata log,
 * the configured addresses are tried. Without this, no leader could be elected after a majority has moved, because
 * only a leader can correct the addresses in the log.
 *
 * Only requests that name their recipient by node ID and directory ID are redirected. Any other replica rejects
 * those with INVALID_VOTER_KEY, so a vote is never counted for the wrong voter.
 */
export class RelocatingTransport implements RaftTransport {
  readonly #options: RelocatingTransportOptions
  readonly #relocations = new Map<NodeId, Relocation>()
  /** For each voter, the monotonic time at which the next search for its address may start. */
  readonly #nextSearchMs = new Map<NodeId, number>()

  constructor(options: RelocatingTransportOptions) {
    this.#options = options
  }

  send(to: Peer, request: RaftRequest, done: (outcome: RaftOutcome) => void): void {
    const { transport } = this.#options
    if (!namesRecipient(request)) return transport.send(to, request, done)
    const known = this.#relocations.get(to.id)
    const target = known?.stored === addressText(to) ? known.found : to
    transport.send(target, request, (outcome) => {
      if (isWrongAddress(outcome)) {
        if (this.#relocations.get(to.id) === known) this.#relocations.delete(to.id)
        // Search for a voter's new address only during elections. Once there is a KRaft leader, the voters report
        // their addresses to it.
        if (request.api === 'Vote') this.#search(to, target, request)
      }
      done(outcome)
    })
  }

  close(): void {
    this.#options.transport.close()
  }

  /**
   * Searches for a voter that has changed address, by sending a copy of the request to each configured address.
   * This is safe, because Raft tolerates duplicate requests and lost responses.
   */
  #search(voter: Peer, tried: Peer, request: RaftRequest): void {
    const { clock, config, logger, transport } = this.#options
    if (clock.monotonicMs() < (this.#nextSearchMs.get(voter.id) ?? -Infinity)) return
    this.#nextSearchMs.set(voter.id, clock.monotonicMs() + config.electionTimeoutMs)
    const stored = addressText(voter)
    for (const { host, port } of [...config.bootstrap, ...(config.staticPeers ?? [])]) {
      const found = { id: voter.id, host, port }
      const address = addressText(found)
      if (address === addressText(tried) || address === stored) continue
      transport.send(found, request, ({ response }) => {
        if (response?.error !== 'NONE' || this.#relocations.get(voter.id)?.stored === stored) return
        this.#relocations.set(voter.id, { stored, found })
        const message = `found voter ${voter.id} at the configured address ${address}; the metadata log has ${stored}`
        logger.log('info', message)
      })
    }
  }
}

function namesRecipient(request: RaftRequest): boolean {
  if (request.api !== 'Vote' && request.api !== 'BeginQuorumEpoch') return false
  return request.voter !== null && request.voter.directoryId !== ZERO_UUID
}

/**
 * Whether a request seems to have gone to the wrong address. Almost any failure counts, including the
 * INVALID_REQUEST that a replica gets when it reaches itself. FENCED_LEADER_EPOCH does not, because a replica
 * checks the epoch before it checks that it is the intended recipient.
 */
function isWrongAddress({ response }: RaftOutcome): boolean {
  return response?.error !== 'NONE' && response?.error !== 'FENCED_LEADER_EPOCH'
}
