import { BrokerError } from '@samsa/base'

/** A client's SASL login failed. The message never contains a secret. */
export class SaslLoginError extends BrokerError {
  override readonly name = 'SaslLoginError'
  readonly code = 'SASL_LOGIN_FAILED'
  /** True if the login may succeed later, because an OAuth provider was unreachable. */
  readonly isRetriable: boolean

  constructor(message: string, isRetriable: boolean = false) {
    super(message)
    this.isRetriable = isRetriable
  }
}
