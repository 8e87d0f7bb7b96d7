import { CommandError } from './command-error.ts'

/** Windows has no numeric user IDs. */
const user = process.getuid === undefined ? 'this user' : `user ${process.getuid()}`

/** Readable reasons for file system errors, by errno name. */
const reasons: ReadonlyMap<string, string> = new Map([
  ['EACCES', `permission denied for ${user}`],
  ['EPERM', `permission denied for ${user}`],
  ['EROFS', 'the file system is read-only'],
  ['EEXIST', 'it is a file, not a directory'],
  ['ENOTDIR', 'a component of the path is a file, not a directory'],
  ['EISDIR', 'it is a directory'],
  ['ENOSPC', 'the disk is full'],
])

/**
 * Converts a file system error to a `CommandError` that gives the failed action, the reason and advice for the
 * user.
 */
export function systemError(error: unknown, what: string, remedy: string): CommandError {
  const reason = describeSystemError(error, 'its directory does not exist')
  return new CommandError(`${what}: ${reason}. ${remedy}`, { cause: error })
}

/** A readable reason for a file system error. The caller supplies the text for ENOENT. */
export function describeSystemError(error: unknown, missing: string): string {
  const { code = '', message } = error as NodeJS.ErrnoException
  return code === 'ENOENT' ? missing : (reasons.get(code) ?? message)
}

export function isNotFound(error: unknown): boolean {
  return (error as NodeJS.ErrnoException).code === 'ENOENT'
}
