import { BrokerError } from '@samsa/base'

/**
 * | code | meaning |
 * | --- | --- |
 * | `CLIENT_AUTHENTICATION_FAILED` | SASL authentication or the TLS handshake failed; not retried |
 * | `CLIENT_DISCONNECTED` | the connection closed before the response; the request may have taken effect |
 * | `CLIENT_TIMED_OUT` | no response within the timeout; the request may have taken effect |
 * | `CLIENT_UNSUPPORTED` | the broker and the client have no API version in common |
 * | `CLIENT_BAD_RESPONSE` | the response is malformed or does not match the request |
 * | `CLIENT_CLOSED` | the client was closed before the operation finished |
 * | `CLIENT_NO_OFFSET` | a partition has no committed offset, and `offsetReset` is `none` |
 * | `CLIENT_REFUSED` | the broker returned an error that a retry will not fix |
 */
export type ClientFailure =
  | 'CLIENT_AUTHENTICATION_FAILED'
  | 'CLIENT_DISCONNECTED'
  | 'CLIENT_TIMED_OUT'
  | 'CLIENT_UNSUPPORTED'
  | 'CLIENT_BAD_RESPONSE'
  | 'CLIENT_CLOSED'
  | 'CLIENT_NO_OFFSET'
  | 'CLIENT_REFUSED'

/** A failed client operation. */
export class ClientError extends BrokerError {
  override readonly name = 'ClientError'
  readonly code: ClientFailure
  /** Kafka's error code if the broker returned one, otherwise 0. */
  readonly errorCode: number

  constructor(code: ClientFailure, message: string, errorCode: number = 0, options?: ErrorOptions) {
    super(message, options)
    this.code = code
    this.errorCode = errorCode
  }
}
