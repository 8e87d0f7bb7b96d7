/** Settings for CRC checks of old log data (the broker configs `samsa.log.check.*`). */
export interface CheckConfig {
  /** Whether batches read from a file are CRC-checked before they are returned. */
  readonly isOnRead: boolean
  /** Interval between background corruption checks of a closed segment; −1 disables them. */
  readonly intervalMs: number
  /** Node-wide limit on the bytes that background corruption checks read per second. */
  readonly bytesPerSecondMax: number
}

export const defaultCheckConfig: CheckConfig = {
  isOnRead: true,
  intervalMs: 604_800_000,
  bytesPerSecondMax: 10_485_760,
}
