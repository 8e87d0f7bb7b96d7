import { BrokerError } from '@samsa/base'

/**
 * A resource is invalid or unsupported. Its status shows the error until the resource, or an object it refers to,
 * is changed.
 */
export class InvalidResourceError extends BrokerError {
  override readonly name = 'InvalidResourceError'
  readonly code = 'OPERATOR_RESOURCE_REFUSED'
  /** The `reason` for the resource's status condition. It matches Strimzi's where Strimzi has the same error. */
  readonly reason: string

  constructor(message: string, reason = 'InvalidResourceException') {
    super(message)
    this.reason = reason
  }
}
