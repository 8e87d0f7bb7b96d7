import { decodeTextFile, escapeUnprintable } from '@samsa/base'
import { SecurityConfigError } from '../security-config-error.ts'

/** The environment variables and files from which config providers read values. */
export interface SecretSources {
  readonly environment: Readonly<Record<string, string | undefined>>
  readonly readFile: (path: string) => Uint8Array
}

/** Reads a file as text. Throws a `SecurityConfigError` that names `key`. */
export function readSecretFile({ readFile }: SecretSources, path: string, key: string): string {
  try {
    return decodeTextFile(readFile(path))
  } catch (error) {
    const { code, message } = error as Error & { code?: string }
    const reason = code === 'ENOENT' ? 'no such file' : message
    throw new SecurityConfigError(key, escapeUnprintable(`cannot read ${path}: ${reason}`), {
      cause: error,
    })
  }
}
