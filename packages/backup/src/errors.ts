import { BrokerError } from '@samsa/base'
import { ClientError } from '@samsa/client'
import { ErrorCode } from '@samsa/protocol'

export type BackupFailure = 'BACKUP_DAMAGED' | 'BACKUP_LOCKED' | 'BACKUP_REFUSED'

export class BackupError extends BrokerError {
  override readonly name = 'BackupError'
  readonly code: BackupFailure

  constructor(code: BackupFailure, message: string) {
    super(message)
    this.code = code
  }
}

/** Whether an object of the store is missing or corrupt. Any other error says nothing about the object. */
export const isDamage = (error: unknown): error is BackupError =>
  error instanceof BackupError && error.code === 'BACKUP_DAMAGED'

export const errorCodeIn = (error: unknown): number =>
  error instanceof ClientError ? error.errorCode : ErrorCode.NONE
