import type { BrokerError } from '@samsa/base'
import type { LogEnvironment } from '../environment.ts'
import { isDiskFault, offlineError, postponementOf } from '../files/disk-faults.ts'
import type { DirectoryState } from '../partition/directory-state.ts'

/**
 * Runs work of a start on one directory: where that fails for the disk's sake, the directory is lost, and
 * the start goes on without it.
 */
export async function orLose(directory: DirectoryState, work: () => Promise<void>): Promise<void> {
  try {
    await work()
  } catch (error) {
    if (directory.isOffline) return
    if (!isDiskFault(error)) throw error
    failDirectory(directory, 'it cannot be loaded', error)
  }
}

/** One line for a directory, whatever it holds. */
export function tellLost(
  { logger }: Pick<LogEnvironment, 'logger'>,
  { path }: DirectoryState,
  { code, message }: BrokerError,
): void {
  logger.log('error', `log directory ${path} is lost: ${message}`, { code })
}

/** Takes a directory offline; returns its first failure. The log manager tells people. */
export function failDirectory(directory: DirectoryState, why: string, cause: unknown): BrokerError {
  const { path } = directory
  directory.fail(offlineError(path, path, why, cause))
  return directory.failure!
}

/** The error to throw if the folder `name` cannot be created. A fault of the disk takes the directory offline. */
export function asFailureOf(directory: DirectoryState, name: string, error: unknown): unknown {
  const postponement = postponementOf(`the log of ${name}`, error)
  if (postponement !== undefined || !isDiskFault(error)) return postponement ?? error
  return failDirectory(directory, `${name} cannot be made in it`, error)
}
