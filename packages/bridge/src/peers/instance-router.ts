import type { Random } from '@samsa/base'
import type {
  HttpRequest,
  HttpResponse,
  PeerError,
  PeerRequest,
  PeerResponse,
} from '@samsa/service/http'
import { BridgeError } from '../bridge-error.ts'
import { instanceNotFound } from '../instances/consumer-instance.ts'
import { instanceExists, type InstanceId, keyOf } from '../instances/instance-registry.ts'
import type { Peer, PeerSet } from './peer-set.ts'

/** The header with the ID of the bridge replica that sent a request. Such a request is never forwarded again. */
const FROM_HEADER = 'samsa-replica'
/** This header marks a 404 between bridge replicas as a missing consumer instance, not a topic or partition. */
export const ABSENT_HEADER = 'samsa-instance-absent'

const LOOKUP_MS_MAX = 3000
/** The timeout of a request forwarded to another bridge replica. It exceeds that replica's default Kafka timeout. */
const FORWARD_MS_MAX = 25_000
/**
 * The longest that a poll forwarded to another bridge replica waits for records. The forwarding replica must confirm
 * that the client got the response before the other replica's HTTP request timeout expires.
 */
const FORWARDED_POLL_MS_MAX = 30_000
const OWNERS_MAX = 10_000

/** Finds the bridge replica that owns a consumer instance, forwards requests to it, and keeps names unique. */
export class InstanceRouter {
  readonly #id: string
  readonly #peers: PeerSet
  readonly #owners = new Map<string, Peer>()
  /** The consumer instances that this bridge replica is creating. Each promise resolves on success or failure. */
  readonly #claims = new Map<string, Promise<void>>()

  constructor(peers: PeerSet, random: Random) {
    this.#id = Buffer.from(random.bytes(12)).toString('hex')
    this.#peers = peers
  }

  isFromReplica(request: HttpRequest): boolean {
    return FROM_HEADER in request.headers
  }

  /**
   * Creates a consumer instance. Rejects with `BridgeError` if another bridge replica has one of the same name, or is
   * creating one at the same time and wins the tie-break.
   */
  async claim<Result>(id: InstanceId, request: HttpRequest, create: () => Result): Promise<Result> {
    const key = keyOf(id)
    if (this.#claims.has(key)) throw instanceExists()
    const { promise, resolve } = Promise.withResolvers<void>()
    this.#claims.set(key, promise)
    try {
      const { owner, isClaimed } = await this.#locate(id, request)
      if (owner !== undefined || isClaimed) throw instanceExists()
      return create()
    } finally {
      this.#claims.delete(key)
      resolve()
    }
  }

  /**
   * Breaks the tie if two bridge replicas create the same consumer instance at once, and each queries the other for it.
   * The replica with the higher ID wins: it rejects the other's query with `BridgeError`. The one with the lower ID
   * responds only after its own attempt has ended. As only one side waits, they cannot deadlock.
   */
  async settleClaim(id: InstanceId, request: HttpRequest): Promise<void> {
    const claim = this.#claims.get(keyOf(id))
    const from = request.headers[FROM_HEADER]?.toString()
    if (claim === undefined || from === undefined || from === this.#id) return
    if (from < this.#id) throw instanceExists()
    await claim
  }

  /**
   * Forwards an HTTP request to the bridge replica that owns the consumer instance. `pollMs` is the timeout of a poll,
   * and undefined for other requests. Rejects with `BridgeError`.
   */
  async forward(
    id: InstanceId,
    request: HttpRequest,
    method: string,
    pollMs: number | undefined,
  ): Promise<HttpResponse> {
    const outgoing = this.#buildRequest(request, method, pollMs)
    const cached = this.#owners.get(keyOf(id))
    let owner = cached !== undefined && this.#peers.isUsable(cached) ? cached : undefined
    let mayHaveRun = false
    // A forwarded request that certainly did not run is retried once, as the consumer may be on another bridge replica
    // now. Before giving up, search the replicas again: the client gets 404 if the consumer is gone, and otherwise 503.
    for (let round = 0; ; round++) {
      owner ??= (await this.#locate(id, request)).owner
      if (owner === undefined) throw instanceNotFound()
      if (mayHaveRun || round === 2 || request.isAborted()) throw ownerUnreachable()
      try {
        const response = await this.#peers.send(owner, outgoing)
        if (!(ABSENT_HEADER in response.headers)) return relay(response, pollMs !== undefined)
        if (pollMs !== undefined) response.confirm(true)
      } catch (error) {
        if (request.isAborted()) throw ownerUnreachable()
        mayHaveRun = !(error as PeerError).isRefused
      }
      this.#owners.delete(keyOf(id))
      owner = undefined
    }
  }

  #buildRequest(request: HttpRequest, method: string, pollMs: number | undefined): PeerRequest {
    const { bodyText: body, mediaType, parameters } = request
    const headers = {
      ...this.#headersOf(request, ['authorization', 'accept']),
      ...(body !== '' && { 'content-type': mediaType }),
    }
    const common = { method, headers, onAbort: (listener: () => void) => request.onAbort(listener) }
    if (pollMs === undefined)
      return { ...common, path: request.path, body, timeoutMs: FORWARD_MS_MAX }
    const waitMs = Math.min(pollMs, FORWARDED_POLL_MS_MAX)
    const bytesMax = parameters['max_bytes'] as number | undefined
    const path = `${request.path}?timeout=${waitMs}${bytesMax === undefined ? '' : `&max_bytes=${bytesMax}`}`
    return { ...common, path, timeoutMs: waitMs + FORWARD_MS_MAX, confirmsDelivery: true }
  }

  #headersOf({ headers }: HttpRequest, names: readonly string[]): Record<string, string> {
    const copied = names
      .filter((name) => name in headers)
      .map((name) => [name, String(headers[name])] as const)
    return { ...Object.fromEntries(copied), [FROM_HEADER]: this.#id }
  }

  /** Asks all bridge replicas for a consumer. Rejects with `BridgeError` if none has it and one is unreachable. */
  async #locate(
    id: InstanceId,
    request: HttpRequest,
  ): Promise<{ readonly owner?: Peer; readonly isClaimed?: boolean }> {
    const lookup = {
      method: 'GET',
      path: `/consumers/${encodeURIComponent(id.groupId)}/instances/${encodeURIComponent(id.name)}`,
      headers: this.#headersOf(request, ['authorization']),
      timeoutMs: LOOKUP_MS_MAX,
    }
    const found = Promise.withResolvers<Peer>()
    const statuses = (await this.#peers.list()).map(async (peer) => {
      try {
        const { status } = await this.#peers.send(peer, lookup)
        if (status === 200) found.resolve(peer)
        return status
      } catch (error) {
        if ((error as PeerError).isRefused) return 404
        this.#peers.reportUnreachable(peer, error as PeerError)
        return 503
      }
    })
    const result = await Promise.race([found.promise, Promise.all(statuses)])
    if (!Array.isArray(result)) {
      if (this.#owners.size >= OWNERS_MAX) this.#owners.delete(this.#owners.keys().next().value!)
      this.#owners.set(keyOf(id), result)
      return { owner: result }
    }
    if (result.some((status) => status !== 404 && status !== 409)) throw ownerUnreachable()
    return { isClaimed: result.includes(409) }
  }
}

function relay({ status, headers, body, confirm }: PeerResponse, isPoll: boolean): HttpResponse {
  const names = ['content-type', 'cache-control', 'www-authenticate'].filter(
    (name) => name in headers,
  )
  const copied = Object.fromEntries(names.map((name) => [name, String(headers[name])]))
  return { status, headers: copied, body, ...(isPoll && { onSent: confirm }) }
}

function ownerUnreachable(): BridgeError {
  return new BridgeError(
    'unavailable',
    'A bridge replica that may have this consumer instance does not respond. Retry later.',
  )
}
