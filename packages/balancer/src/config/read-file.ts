import { decodeTextFile, messageOf } from '@samsa/base'
import { type ServiceContext, SettingsError } from '@samsa/service'

/** Reads the file that a key names; undefined if the key is not set. Rejects with `SettingsError`. */
export async function readFileOf(
  context: ServiceContext,
  key: string,
): Promise<string | undefined> {
  const path = context.settings.text(key)
  if (!path) return undefined
  try {
    return decodeTextFile(await context.readFile(path))
  } catch (cause) {
    throw new SettingsError(key, `cannot read ${path}: ${messageOf(cause)}`, { cause })
  }
}
