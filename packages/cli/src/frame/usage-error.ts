import { BrokerError } from '@samsa/base'

/** The command line is invalid: exit code 2. The message is one sentence and is printed with a pointer to `--help`. */
export class UsageError extends BrokerError {
  override readonly name = 'UsageError'
  readonly code = 'CLI_USAGE'
}
