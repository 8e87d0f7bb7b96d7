import { BrokerError } from '@samsa/base'

/** Why a client cannot go on with its login. The message shows no secret. */
export class SaslLoginError extends BrokerError {
  override readonly name = 'SaslLoginError'
  readonly code = 'SASL_LOGIN_FAILED'
  /** The same login may succeed later: an OAuth provider was out of reach. */
  readonly isRetriable: boolean

  constructor(message: string, isRetriable: boolean = false) {
    super(message)
    this.isRetriable = isRetriable
  }
}
