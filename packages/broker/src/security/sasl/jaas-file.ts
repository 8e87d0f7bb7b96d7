import { type Disk, DiskError } from '@samsa/base'
import { JAAS_FILE_KEY, type StaticConfig } from '@samsa/config'
import { type JaasFile, parseJaasFile, SecurityConfigError } from '@samsa/security'

const FILE_BYTES_MAX = 1_048_576

/** Without sections where the node names no file. Rejects with `SecurityConfigError`. */
export async function readJaasFile(
  { given }: StaticConfig,
  disk: Pick<Disk, 'readFile'>,
): Promise<JaasFile> {
  const path = given.get(JAAS_FILE_KEY)?.trim()
  if (!path) return new Map()
  const key = `${JAAS_FILE_KEY} (-Djava.security.auth.login.config)`
  try {
    return parseJaasFile(Buffer.from(await disk.readFile(path, FILE_BYTES_MAX)).toString(), key)
  } catch (error) {
    if (!(error instanceof DiskError)) throw error
    throw new SecurityConfigError(key, `the file cannot be read: ${error.message}`, {
      cause: error,
    })
  }
}
