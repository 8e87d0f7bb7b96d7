import { BrokerError } from '@samsa/base'

export class RestoreError extends BrokerError {
  override readonly name = 'RestoreError'
  readonly code = 'REMOTE_RESTORE_FAILED'
}
