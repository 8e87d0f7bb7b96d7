import type { NodeConfig } from '@samsa/config'

/** Follower fetch settings, fixed at node startup. */
export interface FetchSettings {
  /** The `replica.fetch.wait.max.ms` setting: how long the leader may wait for data before responding. */
  readonly waitMsMax: number
  /** The `replica.fetch.min.bytes` setting: how much data the leader waits for before responding. */
  readonly bytesMin: number
  /** `replica.fetch.response.max.bytes`: limit for one response, unless its first batch is larger. */
  readonly bytesMax: number
  /** `replica.fetch.max.bytes`: limit for one partition, unless its first batch is larger. */
  readonly partitionBytesMax: number
  /** The `replica.socket.timeout.ms` setting: how long to wait for the leader's response. */
  readonly responseMsMax: number
  /** The `replica.fetch.backoff.ms` setting: how long to wait after a fetch error. */
  readonly backOffMs: number
}

export function fetchSettingsOf(config: Pick<NodeConfig, 'number'>): FetchSettings {
  return {
    waitMsMax: config.number('replica.fetch.wait.max.ms'),
    bytesMin: config.number('replica.fetch.min.bytes'),
    bytesMax: config.number('replica.fetch.response.max.bytes'),
    partitionBytesMax: config.number('replica.fetch.max.bytes'),
    responseMsMax: config.number('replica.socket.timeout.ms'),
    backOffMs: config.number('replica.fetch.backoff.ms'),
  }
}
