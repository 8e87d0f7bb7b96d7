import { BrokerError } from '@samsa/base'

/**
 * A valid command failed: exit code 1. The message says what failed, where, and what to do, with one line per
 * failure.
 */
export class CommandError extends BrokerError {
  override readonly name = 'CommandError'
  readonly code = 'CLI_FAILED'
}
