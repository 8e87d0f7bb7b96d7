import { escapeUnprintable } from '@samsa/base'
import { SecurityConfigError } from '../security-config-error.ts'

/** Where values are kept that a configuration only names. */
export interface SecretSources {
  readonly environment: Readonly<Record<string, string | undefined>>
  readonly readFile: (path: string) => Uint8Array
}

/** Throws `SecurityConfigError` for `key`. */
export function readSecretFile({ readFile }: SecretSources, path: string, key: string): string {
  try {
    return Buffer.from(readFile(path)).toString()
  } catch (error) {
    const { code, message } = error as Error & { code?: string }
    const reason = code === 'ENOENT' ? 'there is no such file' : message
    throw new SecurityConfigError(key, escapeUnprintable(`cannot read ${path}: ${reason}`), {
      cause: error,
    })
  }
}
