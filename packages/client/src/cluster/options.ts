import type { Address, Clock, Net, Random } from '@samsa/base'
import type { ClientSecurity } from '@samsa/security'
import { ThrottleTime } from '../connection/throttle-time.ts'
import { ClientError } from '../errors.ts'
import { ClientTimers } from './client-timers.ts'
import { type Trouble, Watch } from './watch.ts'

/** What every client of a cluster is given; defaults are those of Kafka's own clients. */
export interface ClusterOptions {
  readonly net: Net
  readonly clock: Clock
  readonly random: Random
  /** Brokers to ask first: the next one is tried, too, when one fails or is slow to answer. */
  readonly bootstrap: readonly Address[]
  readonly clientId: string
  /** TLS and SASL; absent for PLAINTEXT. */
  readonly security?: ClientSecurity | undefined
  /** A connection that does not stand by then is given up. */
  readonly connectMsMax?: number
  /** An answer that takes longer ends its connection. */
  readonly requestMsMax?: number
  /** The same where an answer waits for the members of a group. */
  readonly groupRequestMsMax?: number
  readonly responseBytesMax?: number
  /** Before something is tried again; doubled with each failure that follows. */
  readonly retryBackoffMs?: number
  readonly retryBackoffMsMax?: number
  /** The same for connecting to a broker. */
  readonly reconnectBackoffMs?: number
  readonly reconnectBackoffMsMax?: number
  /** How long an operation is tried again before it fails. */
  readonly operationMsMax?: number
  /** What is known of topics and leaders is asked for anew when it is older. */
  readonly metadataMsMax?: number
  /** Whether asking for a topic may make it, where brokers do so. */
  readonly allowsTopicCreation?: boolean
  /**
   * Called when something has got nowhere for a second, and each second while that lasts: a broker is
   * gone or does not answer, a topic is missing. What is tried goes on being tried.
   */
  readonly onTrouble?: (trouble: Trouble) => void
}

/** The same with nothing left open. */
export type ClusterSettings = Readonly<Required<Omit<ClusterOptions, 'onTrouble'>>> & {
  /** Of all connections. */
  readonly throttle: ThrottleTime
  readonly watch: Watch
  readonly timers: ClientTimers
}

export function clusterSettings(options: ClusterOptions): ClusterSettings {
  if (options.bootstrap.length === 0) {
    throw new ClientError('CLIENT_UNSUPPORTED', 'bootstrap names no broker.')
  }
  const throttle = new ThrottleTime(options.clock)
  return {
    net: options.net,
    clock: options.clock,
    random: options.random,
    bootstrap: options.bootstrap,
    clientId: options.clientId,
    security: options.security,
    connectMsMax: options.connectMsMax ?? 10_000,
    requestMsMax: options.requestMsMax ?? 30_000,
    groupRequestMsMax: options.groupRequestMsMax ?? 305_000,
    responseBytesMax: options.responseBytesMax ?? 128 * 1024 * 1024,
    retryBackoffMs: options.retryBackoffMs ?? 100,
    retryBackoffMsMax: options.retryBackoffMsMax ?? 1000,
    reconnectBackoffMs: options.reconnectBackoffMs ?? 50,
    reconnectBackoffMsMax: options.reconnectBackoffMsMax ?? 1000,
    operationMsMax: options.operationMsMax ?? 60_000,
    metadataMsMax: options.metadataMsMax ?? 300_000,
    allowsTopicCreation: options.allowsTopicCreation ?? true,
    throttle,
    watch: new Watch(options.clock, throttle, options.onTrouble),
    timers: new ClientTimers(options.clock),
  }
}
