import type { Address, Clock, Net, Random } from '@samsa/base'
import type { ClientSecurity } from '@samsa/security'
import type { TakeBuffer } from '../connection/response-frames.ts'
import { ThrottleTime } from '../connection/throttle-time.ts'
import type { Traffic } from '../connection/traffic.ts'
import { ClientError } from '../errors.ts'
import { ClientTimers } from './client-timers.ts'
import type { IdleConnections } from './idle-connections.ts'
import { type Stall, StallMonitor } from './stall-monitor.ts'

export const OPERATION_MS_DEFAULT = 60_000

/** Receives a client's network events, for metrics. */
export interface ClientObserver {
  /** A connection to a broker became ready (1) or was closed (-1). */
  readonly onConnection: (change: 1 | -1) => void
  readonly onResponse?: (apiName: string, latencyMs: number) => void
  /** The client adds the traffic of all its connections to this. */
  readonly traffic?: Traffic
}

/** Options common to all clients. The defaults are those of Kafka's own clients. */
export interface ClusterOptions {
  readonly net: Net
  readonly clock: Clock
  readonly random: Random
  /** The brokers to connect to first. If one fails or is slow to respond, the next one is tried too. */
  readonly bootstrap: readonly Address[]
  /** Whether `bootstrap` lists KRaft controllers (KIP-919). Requests for configs then go to one of these. */
  readonly usesControllers?: boolean
  readonly clientId: string
  /** TLS and SASL settings; absent for PLAINTEXT. */
  readonly security?: ClientSecurity | undefined
  /** The timeout for establishing a connection. */
  readonly connectMsMax?: number
  /** The request timeout. A request that times out closes its connection. */
  readonly requestMsMax?: number
  /** The request timeout for JoinGroup and SyncGroup, which wait for the other members. */
  readonly groupRequestMsMax?: number
  /** The request timeout for a Fetch that waits for records. By default, it is `requestMsMax`. */
  readonly fetchRequestMsMax?: number
  readonly responseBytesMax?: number
  /** The delay before a retry, doubled after each consecutive failure. */
  readonly retryBackoffMs?: number
  readonly retryBackoffMsMax?: number
  /** The delay before reconnecting to a broker, doubled after each consecutive failure. */
  readonly reconnectBackoffMs?: number
  readonly reconnectBackoffMsMax?: number
  /** How long an operation is retried before it fails. */
  readonly operationMsMax?: number
  /** The maximum age of cached metadata. */
  readonly metadataMsMax?: number
  /** Whether a metadata request may auto-create a topic, if the broker allows it. */
  readonly allowsTopicCreation?: boolean
  /**
   * Whether the client accepts older leader epochs if all brokers report them, as after a restore from a backup. On by
   * default for share consumers and for producers without transactions, which remember no offsets.
   */
  readonly followsRestores?: boolean
  /**
   * Called once a second while an operation has made no progress for a second or more, for example because a broker
   * is down or a topic is missing. The operation keeps retrying.
   */
  readonly onStall?: (stall: Stall) => void
  /** Supplies the buffers of Fetch responses. */
  readonly takeFetchBuffer?: TakeBuffer | undefined
  readonly observer?: ClientObserver | undefined
  /** Closes this client's idle connections, except those for fetches. Not for `acks` 0, whose requests it cannot see. */
  readonly idleConnections?: IdleConnections | undefined
}

/** `ClusterOptions` with all defaults applied. */
export type ClusterSettings = Readonly<Required<Omit<ClusterOptions, 'onStall'>>> & {
  /** Tracks the throttle times that brokers have requested on any of the client's connections. */
  readonly throttle: ThrottleTime
  readonly stallMonitor: StallMonitor
  readonly timers: ClientTimers
}

export function clusterSettings(options: ClusterOptions): ClusterSettings {
  if (options.bootstrap.length === 0) {
    throw new ClientError('CLIENT_UNSUPPORTED', 'bootstrap must list at least one broker.')
  }
  const throttle = new ThrottleTime(options.clock)
  const requestMsMax = options.requestMsMax ?? 30_000
  return {
    net: options.net,
    clock: options.clock,
    random: options.random,
    bootstrap: options.bootstrap,
    usesControllers: options.usesControllers ?? false,
    clientId: options.clientId,
    security: options.security,
    connectMsMax: options.connectMsMax ?? 10_000,
    requestMsMax,
    groupRequestMsMax: options.groupRequestMsMax ?? 305_000,
    fetchRequestMsMax: options.fetchRequestMsMax ?? requestMsMax,
    responseBytesMax: options.responseBytesMax ?? 128 * 1024 * 1024,
    retryBackoffMs: options.retryBackoffMs ?? 100,
    retryBackoffMsMax: options.retryBackoffMsMax ?? 1000,
    reconnectBackoffMs: options.reconnectBackoffMs ?? 50,
    reconnectBackoffMsMax: options.reconnectBackoffMsMax ?? 1000,
    operationMsMax: options.operationMsMax ?? OPERATION_MS_DEFAULT,
    metadataMsMax: options.metadataMsMax ?? 300_000,
    allowsTopicCreation: options.allowsTopicCreation ?? true,
    followsRestores: options.followsRestores ?? false,
    takeFetchBuffer: options.takeFetchBuffer,
    observer: options.observer,
    idleConnections: options.idleConnections,
    throttle,
    stallMonitor: new StallMonitor(options.clock, throttle, options.onStall),
    timers: new ClientTimers(options.clock),
  }
}
