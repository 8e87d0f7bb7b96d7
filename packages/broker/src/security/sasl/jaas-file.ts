import { type Disk, DiskError } from '@samsa/base'
import {
  checkSasl,
  ConfigError,
  type ConfigSources,
  JAAS_FILE_KEY,
  loadStaticConfig,
  type StaticConfig,
  usesSasl,
} from '@samsa/config'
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

/** The errors that `reportConfig` cannot see without the JAAS file; none where it finds others. */
export async function checkJaasFile(
  sources: ConfigSources,
  disk: Pick<Disk, 'readFile'>,
): Promise<ConfigError[]> {
  const loaded = loadStaticConfig(sources)
  if (!loaded.ok || !usesSasl(loaded.value)) return []
  try {
    return checkSasl(loaded.value, await readJaasFile(loaded.value, disk))
  } catch (error) {
    if (!(error instanceof SecurityConfigError)) throw error
    return [new ConfigError('CONFIG_INVALID', JAAS_FILE_KEY, error.message)]
  }
}
