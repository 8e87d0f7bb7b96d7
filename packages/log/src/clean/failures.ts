import { ComputeError, DiskError } from '@samsa/base'
import { LogPostponedError } from '../errors.ts'

const passingDiskFailures: readonly string[] = ['DISK_FULL', 'DISK_TOO_MANY_FILES']
const passingComputeFailures: readonly string[] = ['COMPUTE_QUEUE_FULL', 'COMPUTE_CLOSED']

/**
 * Whether a cleaning error is transient, meaning that neither the log nor the disk is at fault and a retry may
 * succeed.
 */
export function isPassing(error: unknown): boolean {
  if (error instanceof LogPostponedError) return true
  if (error instanceof DiskError) return passingDiskFailures.includes(error.code)
  return error instanceof ComputeError && passingComputeFailures.includes(error.code)
}
