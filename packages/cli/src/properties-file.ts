import { propertiesTextOf } from '@samsa/base'
import { readSmallFile } from './read-small-file.ts'
import { reasonOf } from './system-error.ts'
import { UsageError } from './frame/usage-error.ts'

/** The file that `-c` or `--command-config` names. */
export interface PropertiesFile {
  readonly path: string
  readonly text: string
}

/** Rejects with `UsageError` where it cannot be read. */
export async function propertiesFileOf(path: string): Promise<PropertiesFile> {
  try {
    return { path, text: propertiesTextOf(await readSmallFile(path)) }
  } catch (error) {
    throw new UsageError(`cannot read ${path}: ${reasonOf(error, 'there is no such file')}.`)
  }
}
