import { type Clock, type Logger, type Net, NetError, type NodeId, type Wheel } from '@samsa/base'
import {
  ClientConnection,
  type ClientConnectionOptions,
  ClientError,
} from '@samsa/client/connection'
import { ErrorCode, errorName } from '@samsa/protocol'
import type { Peer, RaftOutcome, RaftTransport } from '@samsa/raft'
import type { RaftRequest, SendFailure } from '@samsa/raft/core'
import { askedApis, type WireTerms } from '@samsa/raft/wire'
import type { ClientSecurity } from '@samsa/security'
import { LACKS_CLUSTER_ACTION } from '../security/authorizer.ts'

export interface NetRaftTransportOptions {
  readonly net: Net
  readonly security?: ClientSecurity | undefined
  readonly clock: Clock
  readonly wheel: Wheel
  readonly logger: Logger
  readonly nodeId: NodeId
  readonly terms: WireTerms
  /** `controller.quorum.request.timeout.ms`; connecting is part of it. */
  readonly requestTimeoutMs: number
}

/** A connection to a replica. */
interface Line {
  readonly host: string
  readonly port: number
  readonly connection: ClientConnection
  /** Somebody waits for an answer on it. */
  isBusy: boolean
  /** With what the replica refused to look at the last request; 0 where it did not. */
  refusedWith: number
}

/** To all replicas together; beyond it the one that was used least lately makes room. */
const LINES_MAX = 32
/** The largest batch, or a piece of a snapshot, and what is around it. */
const RESPONSE_BYTES_MAX = 16 * 1024 * 1024

const LACKS_ALTER =
  'this controller cannot join the voters by itself: allow its principal Alter on the cluster, or add it to super.users'

/**
 * Requests to other replicas over the Net door. A connection has one request under way: what a replica
 * holds back (a fetch that finds nothing new) holds up nothing else, and what comes to nothing in time
 * takes its connection with it. Connections stay for the next request; one is dialled where none is free.
 */
export class NetRaftTransport implements RaftTransport {
  readonly #options: NetRaftTransportOptions
  readonly #connecting: ClientConnectionOptions
  /** By their last use. */
  readonly #lines: Line[]
  #isClosed: boolean

  constructor(options: NetRaftTransportOptions) {
    const { clock, net, nodeId } = options
    this.#options = options
    this.#connecting = {
      net,
      security: options.security,
      clock,
      clientId: `raft-client-${nodeId}`,
      requestMsMax: Infinity,
      responseBytesMax: RESPONSE_BYTES_MAX,
    }
    this.#lines = []
    this.#isClosed = false
  }

  send(to: Peer, request: RaftRequest, done: (outcome: RaftOutcome) => void): void {
    void this.#ask(to, request).then(done)
  }

  close(): void {
    this.#isClosed = true
    for (const { connection } of [...this.#lines]) connection.close()
  }

  async #ask(to: Peer, request: RaftRequest): Promise<RaftOutcome> {
    if (this.#isClosed) return { failure: 'unreachable' }
    const { clock, requestTimeoutMs, terms, wheel } = this.#options
    const line = this.#lineTo(to)
    const { connection } = line
    line.isBusy = true
    const deadlineMs = clock.monotonicMs() + requestTimeoutMs
    const timer = wheel.scheduleLiveness(deadlineMs, () => connection.close())
    try {
      await connection.ready
      const wire = askedApis[request.api]
      const version = connection.versionOf(wire.api)
      if (version < wire.versionMin(request)) return { failure: 'unsupported' }
      const message = wire.writeRequest(request, terms, version)
      const answer = await connection.send(wire.api, version, message)
      this.#noteRefusal(line, request, answer as { readonly errorCode: number })
      return { response: wire.readResponse(answer, terms, request) }
    } catch (error) {
      return { failure: failureOf(error) }
    } finally {
      timer.cancel()
      line.isBusy = false
    }
  }

  #lineTo({ host, port }: Peer): Line {
    const lines = this.#lines
    const free = lines.findLastIndex(
      (line) => !line.isBusy && line.port === port && line.host === host,
    )
    const [line = this.#dial(host, port)] = free < 0 ? [] : lines.splice(free, 1)
    lines.push(line)
    return line
  }

  #dial(host: string, port: number): Line {
    if (this.#lines.length >= LINES_MAX) this.#lines[0]!.connection.close()
    const connection = ClientConnection.dial({ host, port }, this.#connecting)
    const line = { host, port, connection, isBusy: false, refusedWith: 0 }
    connection.onClosed = () => {
      this.#lines.splice(this.#lines.indexOf(line), 1)
    }
    return line
  }

  /** A person has to know of it: the replica is of another cluster, or does not let this one in. */
  #noteRefusal(line: Line, { api }: RaftRequest, { errorCode }: { errorCode: number }): void {
    if (errorCode === line.refusedWith) return
    line.refusedWith = errorCode
    if (errorCode === 0) return
    const { host, port } = line
    const { logger, terms } = this.#options
    if (errorCode === ErrorCode.INCONSISTENT_CLUSTER_ID) {
      const whose = `the data of this node are of cluster ${terms.clusterId}, and ${host}:${port} is of another`
      const remedy =
        'correct log.dirs or the addresses of the quorum, or format all nodes with one --cluster-id'
      return logger.log('warn', `${whose}: ${remedy}`)
    }
    if (errorCode === ErrorCode.CLUSTER_AUTHORIZATION_FAILED) {
      const isJoining = api === 'AddRaftVoter' || api === 'RemoveRaftVoter'
      return logger.log('warn', isJoining ? LACKS_ALTER : LACKS_CLUSTER_ACTION, { host, port, api })
    }
    const error = errorName(errorCode)
    logger.log('warn', 'a replica of the quorum refuses', { host, port, api, error })
  }
}

function failureOf(error: unknown): SendFailure {
  if (!(error instanceof ClientError)) throw error
  if (error.code === 'CLIENT_UNSUPPORTED') return 'unsupported'
  const { cause } = error
  return cause instanceof NetError && cause.code === 'NET_REFUSED' ? 'refused' : 'unreachable'
}
