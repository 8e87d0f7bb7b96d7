import type { NodeConfig } from '@samsa/config'

/** Follower fetch settings, fixed at node startup. */
export interface FetchSettings {
  /** `replica.fetch.wait.max.ms` */
  readonly waitMsMax: number
  /** `replica.fetch.min.bytes` */
  readonly bytesMin: number
  /** `replica.fetch.response.max.bytes`: limit for one response, unless its first batch is larger. */
  readonly bytesMax: number
  /** `replica.fetch.max.bytes`: limit for one partition, unless its first batch is larger. */
  readonly partitionBytesMax: number
  /** `replica.socket.timeout.ms` */
  readonly responseMsMax: number
  /** `replica.fetch.backoff.ms` */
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
