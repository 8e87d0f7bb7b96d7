import { readFile } from 'node:fs/promises'
import { SettingsError } from '../runtime/settings-error.ts'

/** Rejects with `SettingsError`, in which `what` says who named the file. */
export async function readSettingFile(path: string, what: string): Promise<string> {
  try {
    return await readFile(path, 'utf8')
  } catch (cause) {
    const { code } = cause as NodeJS.ErrnoException
    throw new SettingsError(`cannot read ${path}, ${what} (${code}).`, { cause })
  }
}
