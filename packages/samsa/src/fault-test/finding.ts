import type * as api from '../../types/testing.d.ts'
import type { TrackedRecord } from './tracked-record.ts'

/** Why a seed did not pass. */
export interface Finding {
  readonly outcome: Exclude<api.FaultTestOutcome, 'passed'>
  /** What happened, in whole sentences. */
  readonly text: string
  readonly record?: TrackedRecord | undefined
  /** The later record that overtook `record`. */
  readonly overtaker?: TrackedRecord | undefined
  /** An exception, or an example that explains the text. */
  readonly details?: string | undefined
}

/** Ends a seed from code that is in the middle of a wait or a call. */
export class FindingError extends Error {
  readonly finding: Finding

  constructor(finding: Finding) {
    super(finding.text)
    this.finding = finding
  }
}

export function describeThrown(thrown: unknown): string {
  // `instanceof Error` is false for an error from another realm, such as Jest's.
  const { stack } = (thrown ?? {}) as { readonly stack?: unknown }
  return typeof stack === 'string' ? stack.split('\n').slice(0, 8).join('\n') : String(thrown)
}

/** The test cannot judge the application, for example because its options do not fit. */
export function notRun(text: string, details?: string): FindingError {
  return new FindingError({ outcome: 'not-run', text, details })
}
