import { BrokerError } from '@samsa/base'

/** A property that cannot be used. The message is one sentence that names the key, and never shows a secret. */
export class SecurityConfigError extends BrokerError {
  override readonly name = 'SecurityConfigError'
  readonly code = 'SECURITY_CONFIG_INVALID'
  readonly key: string

  /** `complaint` says what is wrong and what to do. */
  constructor(key: string, complaint: string, options?: ErrorOptions) {
    super(`${key}: ${complaint}`, options)
    this.key = key
  }
}
