import { BrokerError } from '@samsa/base'

/** A resource asks for what cannot be made. Its status says so until somebody changes it, or what it refers to. */
export class RefusedResourceError extends BrokerError {
  override readonly name = 'RefusedResourceError'
  readonly code = 'OPERATOR_RESOURCE_REFUSED'
  /** Of the condition: Strimzi's where it has one. */
  readonly reason: string

  constructor(message: string, reason = 'InvalidResourceException') {
    super(message)
    this.reason = reason
  }
}
