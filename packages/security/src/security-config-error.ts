import { BrokerError } from '@samsa/base'

/** An invalid security property. The message is one sentence that names the key and never contains a secret. */
export class SecurityConfigError extends BrokerError {
  override readonly name = 'SecurityConfigError'
  readonly code = 'SECURITY_CONFIG_INVALID'
  readonly key: string

  /** Creates an error for the config `key`. `problem` says what is wrong and how to fix it. */
  constructor(key: string, problem: string, options?: ErrorOptions) {
    super(`${key}: ${problem}`, options)
    this.key = key
  }
}
