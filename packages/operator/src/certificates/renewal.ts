import type { X509Certificate } from 'node:crypto'
import type { CaSpec } from '../resources/kafka.ts'
import { InvalidResourceError } from '../runtime/invalid-resource-error.ts'
import { DAY_MS, expiryMsOf } from './pem.ts'

export interface Renewal {
  readonly validityDays: number
  readonly renewalDays: number
  readonly nowMs: number
  readonly isInWindow: boolean
}

/** Reads and validates a CA's validity and renewal periods. An error message names the spec field by the given path. */
export function lifetimeOf(
  spec: CaSpec | undefined,
  path: string,
): Pick<Renewal, 'validityDays' | 'renewalDays'> {
  const { validityDays = 365, renewalDays = 30 } = spec ?? {}
  if (renewalDays < validityDays) return { validityDays, renewalDays }
  throw new InvalidResourceError(
    `${path}: renewalDays (${renewalDays}) must be less than validityDays (${validityDays}), or every new ` +
      'certificate would need renewal immediately.',
  )
}

/** Whether a certificate must be renewed now. On its last day, renewal does not wait for a maintenance window. */
export function needsRenewal(
  certificate: X509Certificate,
  { renewalDays, nowMs, isInWindow }: Renewal,
): boolean {
  const leftMs = expiryMsOf(certificate) - nowMs
  return leftMs < (isInWindow ? renewalDays : Math.min(renewalDays, 1)) * DAY_MS
}
