import { BrokerError } from '@samsa/base'

export class RestoreError extends BrokerError {
  override readonly name = 'RestoreError'
  readonly code = 'REMOTE_RESTORE_FAILED'
}

/** A topic that looks like an unfinished restore may be one that an administrator has made read-only. */
export const START_OVER =
  'Choose another name with --as, or delete the topic if you do not need its records.'
