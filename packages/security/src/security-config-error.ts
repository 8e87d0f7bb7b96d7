import { BrokerError } from '@samsa/base'

/** An invalid security property. The message is one sentence that names the key and never contains a secret. */
export class SecurityConfigError extends BrokerError {
  override readonly name = 'SecurityConfigError'
  readonly code = 'SECURITY_CONFIG_INVALID'
  readonly key: string

  /** `problem` says what is wrong and what to do. */
  constructor(key: string, problem: string, options?: ErrorOptions) {
    super(`${key}: ${problem}`, options)
    this.key = key
  }
}
