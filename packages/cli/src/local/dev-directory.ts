import { mkdtempSync, readdirSync, realpathSync, rmSync } from 'node:fs'
import { writeFile } from 'node:fs/promises'
import { tmpdir } from 'node:os'
import { basename, join, resolve } from 'node:path'
import { isNotFound, systemError } from '../frame/system-error.ts'
import { UsageError } from '../frame/usage-error.ts'

export const DEFAULT_DIRECTORY = '.samsa'

const DIRECTORY_KEY = /^\s*(log\.dirs?|metadata\.log\.dir)\s*=/

/** The data directory of `samsa dev`. */
export class DevDirectory {
  readonly path: string
  readonly isEphemeral: boolean
  /** False for a directory that may have the user's own files, which a `.gitignore` would hide from git. */
  readonly #isDedicated: boolean

  /** Throws `UsageError` or `CommandError`. */
  constructor(data: string | undefined, isEphemeral: boolean, overrides: readonly string[]) {
    // An empty `--data`, as from an unset shell variable, would fill the current directory with data files.
    if (data === '') throw new UsageError('--data is empty: specify a directory.')
    if (isEphemeral && data !== undefined)
      throw new UsageError('--ephemeral and --data cannot be used together.')
    const [, key] = overrides.map((it) => DIRECTORY_KEY.exec(it)).find(Boolean) ?? []
    if (isEphemeral && key !== undefined)
      throw new UsageError(
        `${key} cannot be overridden with --ephemeral, which would not delete that data.`,
      )
    this.isEphemeral = isEphemeral
    this.path = isEphemeral ? createTemporaryDirectory() : resolve(data ?? DEFAULT_DIRECTORY)
    this.#isDedicated = basename(this.path) === DEFAULT_DIRECTORY || isUnused(this.path)
  }

  /** Keeps the records, passwords and keys out of git. Call it once the directory exists. */
  async writeGitIgnore(): Promise<void> {
    if (!this.#isDedicated) return
    // The file may exist already, or the directory may not if `log.dirs` is set. Neither is a reason to stop.
    await writeFile(join(this.path, '.gitignore'), '# Written by samsa dev.\n*\n', {
      flag: 'wx',
    }).catch(() => undefined)
  }
}

function createTemporaryDirectory(): string {
  try {
    const path = mkdtempSync(join(tmpdir(), 'samsa-dev-'))
    // The exit event also follows a failed start and a second Ctrl-C.
    process.once('exit', () => rmSync(path, { recursive: true, force: true, maxRetries: 3 }))
    return path
  } catch (error) {
    throw systemError(error, `cannot store data in ${tmpdir()}`, 'Set TMPDIR to another directory.')
  }
}

/** An empty current directory is not unused, because it may be the root of a new project. */
function isUnused(path: string): boolean {
  try {
    return readdirSync(path).length === 0 && realpathSync(path) !== realpathSync('.')
  } catch (error) {
    return isNotFound(error)
  }
}
