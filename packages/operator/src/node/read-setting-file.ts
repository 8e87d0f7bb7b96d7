import { readFile } from 'node:fs/promises'
import { decodeTextFile } from '@samsa/base'
import { SettingsError } from '../runtime/settings-error.ts'

/**
 * Reads a file that a setting refers to. Rejects with a `SettingsError` that includes the given description of the
 * file.
 */
export async function readSettingFile(path: string, what: string): Promise<string> {
  try {
    return decodeTextFile(await readFile(path))
  } catch (cause) {
    const { code } = cause as NodeJS.ErrnoException
    throw new SettingsError(`cannot read ${path}, ${what} (${code}).`, { cause })
  }
}
