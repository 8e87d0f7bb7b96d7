import { type Address, addressText, type Clock, type Logger, type Timer } from '@samsa/base'
import type { PeerClient, PeerError, PeerRequest, PeerResponse } from '@samsa/service/http'

const ADDRESSES_AGE_MS_MAX = 10_000
const PROBE_INTERVAL_MS = 1000
const PROBE_MS_MAX = 2000

export interface PeerSettings {
  readonly names: readonly Address[]
  /** A bridge replica that has been unreachable for this long counts as dead, and its consumers as lost. */
  readonly deadAfterMs: number
}

export interface Peer {
  readonly address: Address
  /** The monotonic time since which this bridge replica has been unreachable; undefined while it is reachable. */
  failingSinceMs: number | undefined
  probe: Timer | undefined
}

export type PeerTransport = Pick<PeerClient, 'resolve' | 'send' | 'close'>

/** Tracks the addresses of the bridge's replicas, possibly including this one, and which are unreachable. */
export class PeerSet {
  readonly #settings: PeerSettings
  readonly #client: PeerTransport
  readonly #clock: Clock
  readonly #logger: Logger
  /** The last resolved addresses of each configured host name, which stay in use while DNS look-ups fail. */
  readonly #addresses = new Map<Address, readonly Address[]>()
  #peers = new Map<string, Peer>()
  #resolving: Promise<void> | undefined
  #resolvedAtMs = -Infinity
  #isClosed = false

  constructor(settings: PeerSettings, client: PeerTransport, clock: Clock, logger: Logger) {
    this.#settings = settings
    this.#client = client
    this.#clock = clock
    this.#logger = logger
  }

  /** Resolves the host names of the bridge replicas again, and returns the replicas that do not count as dead. */
  async list(): Promise<readonly Peer[]> {
    await this.#resolve()
    const deadSinceMs = this.#clock.monotonicMs() - this.#settings.deadAfterMs
    return [...this.#peers.values()].filter(
      (peer) => (peer.failingSinceMs ?? Infinity) > deadSinceMs,
    )
  }

  /** Whether a bridge replica was in a recent DNS result and is not known to be unreachable. */
  isUsable(peer: Peer): boolean {
    const ageMs = this.#clock.monotonicMs() - this.#resolvedAtMs
    if (ageMs > ADDRESSES_AGE_MS_MAX / 2) void this.#resolve()
    return (
      ageMs <= ADDRESSES_AGE_MS_MAX && this.#isListed(peer) && peer.failingSinceMs === undefined
    )
  }

  /** Sends an HTTP request to a bridge replica. Rejects with `PeerError`. */
  send(peer: Peer, request: PeerRequest): Promise<PeerResponse> {
    return this.#client.send(peer.address, request)
  }

  /** Marks a bridge replica as unreachable, and probes it until it responds or refuses the connection. */
  reportUnreachable(peer: Peer, error: Error): void {
    if (peer.failingSinceMs !== undefined) return
    peer.failingSinceMs = this.#clock.monotonicMs()
    this.#logger.log('warn', 'a bridge replica is unreachable', {
      peer: addressText(peer.address),
      reason: error.message,
    })
    this.#scheduleProbe(peer)
  }

  close(): void {
    this.#isClosed = true
    for (const peer of this.#peers.values()) peer.probe?.cancel()
    this.#client.close()
  }

  #isListed(peer: Peer): boolean {
    return !this.#isClosed && this.#peers.get(addressText(peer.address)) === peer
  }

  #scheduleProbe(peer: Peer): void {
    if (!this.#isListed(peer)) return
    peer.probe = this.#clock.setTimer(PROBE_INTERVAL_MS, () => void this.#probe(peer))
  }

  async #probe(peer: Peer): Promise<void> {
    await this.#resolve()
    if (!this.#isListed(peer)) return
    const request = { method: 'GET', path: '/', headers: {}, timeoutMs: PROBE_MS_MAX }
    const isReachable = await this.send(peer, request).then(
      () => true,
      (error: PeerError) => error.isRefused,
    )
    if (isReachable) peer.failingSinceMs = undefined
    else this.#scheduleProbe(peer)
  }

  #resolve(): Promise<void> {
    const lookUp = async (name: Address): Promise<void> => {
      const addresses = await this.#client.resolve(name)
      if (addresses !== undefined) this.#addresses.set(name, addresses)
    }
    return (this.#resolving ??= Promise.all(this.#settings.names.map(lookUp)).then(() => {
      const entries = [...this.#addresses.values()].flat().map((address) => {
        const key = addressText(address)
        return [
          key,
          this.#peers.get(key) ?? { address, failingSinceMs: undefined, probe: undefined },
        ] as const
      })
      this.#peers = new Map(entries)
      this.#resolvedAtMs = this.#clock.monotonicMs()
      this.#resolving = undefined
    }))
  }
}
