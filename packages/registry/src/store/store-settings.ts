export interface StoreSettings {
  readonly topic: string
  readonly replicationFactor: number
  /** Whether the user has set the factor, so that it may not be lowered. */
  readonly isFactorSet: boolean
  /** How long a request waits for Kafka or for the writer. */
  readonly timeoutMs: number
  /** The size limit of a record's value. */
  readonly recordBytesMax: number
  readonly groupId: string
  readonly sessionTimeoutMs: number
  readonly heartbeatIntervalMs: number
  /** Whether this instance may become the writer. */
  readonly isEligible: boolean
  /** Whether forwarded writes carry credentials. */
  readonly hasLogin: boolean
}
