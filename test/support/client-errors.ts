import { ClientError, DeliveryError } from '@samsa/client'

/** Rethrows an error unless a client reports it for a failed request or delivery, which is expected under faults. */
export function ensureClientError(error: unknown): void {
  if (!(error instanceof ClientError || error instanceof DeliveryError)) throw error
}
