import { SecurityConfigError } from '../../security-config-error.ts'
import { type JaasFile, parseJaasFile } from './parse-jaas.ts'

/** The Java system property that names a JAAS file. */
export const JAAS_FILE_PROPERTY = 'java.security.auth.login.config'

/** `location` is a path or a `file:` URL; `key` names it in errors. Rejects with `SecurityConfigError`. */
export async function loadJaasFile(
  location: string,
  key: string,
  readFile: (path: string) => Promise<Uint8Array>,
): Promise<JaasFile> {
  const bytes = await readFile(pathOf(location, key)).catch((error: Error) => {
    throw new SecurityConfigError(key, `the file cannot be read: ${error.message}`, {
      cause: error,
    })
  })
  return parseJaasFile(Buffer.from(bytes).toString(), key)
}

/** Java's `file:` URLs may be relative, and need not escape anything, so `URL` cannot read them. */
function pathOf(location: string, key: string): string {
  if (/^(https?|ftp|jar):/i.test(location)) {
    throw new SecurityConfigError(key, 'only local files are read; give a path or a file: URL.')
  }
  const [, path] = /^file:(?:\/\/(?:localhost)?(?=\/))?(.*)$/is.exec(location) ?? []
  if (path === undefined) return location
  return path
    .replace(/^\/(?=[a-z]:[/\\])/i, '')
    .replaceAll(/(?:%[\da-f]{2})+/gi, (escapes) =>
      Buffer.from(escapes.replaceAll('%', ''), 'hex').toString(),
    )
}
