import { BrokerError } from '@samsa/base'

export const httpStatus = {
  /** A placeholder status for a request that got no HTTP response. */
  none: 0,
  forbidden: 403,
  notFound: 404,
  conflict: 409,
  gone: 410,
  invalid: 422,
} as const

/** The API server rejected a request or did not respond. */
export class KubeError extends BrokerError {
  override readonly name = 'KubeError'
  readonly code = 'OPERATOR_KUBERNETES'
  readonly status: number

  constructor(status: number, message: string, options?: ErrorOptions) {
    super(message, options)
    this.status = status
  }
}

export function hasStatus(error: unknown, status: number): error is KubeError {
  return error instanceof KubeError && error.status === status
}
