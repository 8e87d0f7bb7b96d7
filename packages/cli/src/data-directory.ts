import { existsSync, statSync } from 'node:fs'
import { access, constants, mkdir } from 'node:fs/promises'
import { dirname, join, resolve } from 'node:path'
import type { StaticConfig } from '@samsa/broker'
import {
  ensurePortsFree,
  formatStorage,
  type FormatStorageOptions,
  type FormattedStorage,
} from '@samsa/broker/server'
import { startFailure } from './start-failure.ts'
import { isNotFound, systemError } from './system-error.ts'

/**
 * Makes a log directory, with those above it, and makes sure that it can be written to. `option` is what
 * names it. Rejects with `CommandError`.
 */
export async function makeDataDirectory(path: string, option: string): Promise<void> {
  try {
    await makeFolder(path)
    await access(path, constants.R_OK | constants.W_OK | constants.X_OK)
  } catch (error) {
    throw unusableDirectory(error, path, option)
  }
}

/** Rejects if `makeDataDirectory` would, as far as that can be seen without writing. */
export async function checkDataDirectory(path: string, option: string): Promise<void> {
  let existing = resolve(path)
  while (!existsSync(existing) && dirname(existing) !== existing) existing = dirname(existing)
  try {
    // The slash makes it fail for a file.
    await access(`${existing}/`, constants.W_OK | constants.X_OK)
  } catch (error) {
    throw unusableDirectory(error, path, option)
  }
}

function unusableDirectory(error: unknown, path: string, option: string): Error {
  return systemError(error, `cannot keep data in ${path}`, `Choose another folder with ${option}.`)
}

/**
 * With those above it. Not by `recursive`: where a file system lets nobody make folders (/proc), Node would try for
 * ever.
 */
async function makeFolder(path: string): Promise<void> {
  try {
    await mkdir(path)
  } catch (error) {
    if (isNotFound(error)) {
      await makeFolder(dirname(path))
      await mkdir(path)
    } else if (statSync(path, { throwIfNoEntry: false })?.isDirectory() !== true) throw error
  }
}

/** Whether all log directories were formatted: then the node judges them, which can do without some. */
export function areFormatted({ logDirs, metadataLogDir }: StaticConfig): boolean {
  return [...logDirs, metadataLogDir].every((path) => existsSync(join(path, 'meta.properties')))
}

export interface FormatNewOptions extends Pick<
  FormatStorageOptions,
  'clusterId' | 'config' | 'features' | 'initialQuorum' | 'metadataVersion'
> {
  /** The port of `--port`, where the command has it. */
  readonly portOption?: number
  /** What names a log directory. */
  readonly optionOf: (path: string) => string
}

/**
 * Formats the log directories that are new, once the node that is going to run on them could start: where it
 * could not, nothing is left behind. Rejects with an error in the words of the command line.
 */
export async function formatNew(options: FormatNewOptions): Promise<FormattedStorage> {
  const { optionOf, portOption, ...formatting } = options
  const { config } = formatting
  const prepare = async (paths: readonly string[]): Promise<void> => {
    await ensurePortsFree(config)
    for (const path of paths) await makeDataDirectory(path, optionOf(path))
  }
  try {
    return await formatStorage({ ...formatting, ignoreFormatted: true, prepare })
  } catch (error) {
    throw startFailure(error, config, portOption)
  }
}
