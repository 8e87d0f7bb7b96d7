import { ComputeError, DiskError } from '@samsa/base'
import { LogPostponedError } from '../errors.ts'

const transientDiskErrors: readonly string[] = ['DISK_FULL', 'DISK_TOO_MANY_FILES']
const transientComputeErrors: readonly string[] = ['COMPUTE_QUEUE_FULL', 'COMPUTE_CLOSED']

/**
 * Whether a cleaning error is transient, meaning that neither the log nor the disk is at fault and a retry may
 * succeed.
 */
export function isTransientCleaningError(error: unknown): boolean {
  if (error instanceof LogPostponedError) return true
  if (error instanceof DiskError) return transientDiskErrors.includes(error.code)
  return error instanceof ComputeError && transientComputeErrors.includes(error.code)
}
