import type { NodeConfig } from './node-config.ts'

const SESSION_KEY = 'broker.session.timeout.ms'
const HEARTBEAT_KEY = 'broker.heartbeat.interval.ms'

/** Setting one of these keys, even to its default, turns off fast failover. */
export const FAILOVER_KEYS: readonly string[] = [SESSION_KEY, HEARTBEAT_KEY]

/** The times that decide how soon a broker that hangs loses its partitions. */
export interface FailoverTimes {
  /** False if the node's config sets the session timeout or the heartbeat interval, which then apply as in Kafka. */
  readonly isFast: boolean
  /** The interval between heartbeats while the cluster has other brokers. */
  readonly heartbeatMs: number
  /** A heartbeat without a response is repeated on a new connection after this time, before the broker is suspected. */
  readonly heartbeatAttemptMsMax: number
  /** How long a heartbeat may be overdue, or an append may wait for the disk. */
  readonly stallMsMax: number
}

const fastTimes: FailoverTimes = {
  isFast: true,
  heartbeatMs: 250,
  heartbeatAttemptMsMax: 1500,
  stallMsMax: 1700,
}

export function failoverTimesOf(config: Pick<NodeConfig, 'isSet' | 'number'>): FailoverTimes {
  if (!FAILOVER_KEYS.some((key) => config.isSet(key))) return fastTimes
  const heartbeatMs = config.number(HEARTBEAT_KEY)
  const stallMsMax = config.number(SESSION_KEY)
  return { isFast: false, heartbeatMs, heartbeatAttemptMsMax: heartbeatMs, stallMsMax }
}
