import type { Disk } from '@samsa/base'
import { JAAS_FILE_KEY, type StaticConfig } from '@samsa/config'
import {
  JAAS_FILE_PROPERTY,
  type JaasFile,
  loadJaasFile,
  SecurityConfigError,
} from '@samsa/security'

const FILE_BYTES_MAX = 1_048_576

/**
 * Reads the configured JAAS file; the result is empty if none is set. A missing or invalid file resolves with its error,
 * which matters only to a listener without `sasl.jaas.config`.
 */
export async function readJaasFile(
  { given }: StaticConfig,
  disk: Pick<Disk, 'readFile'>,
): Promise<JaasFile | SecurityConfigError> {
  const location = given.get(JAAS_FILE_KEY)?.trim()
  if (!location) return new Map()
  const key = `${JAAS_FILE_KEY} (-D${JAAS_FILE_PROPERTY})`
  return loadJaasFile(location, key, (path) => disk.readFile(path, FILE_BYTES_MAX)).catch(
    (error: unknown) => {
      if (error instanceof SecurityConfigError) return error
      throw error
    },
  )
}
