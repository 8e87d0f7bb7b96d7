import { type Disk, DiskError } from '@samsa/base'
import type { StaticConfig } from '@samsa/config'

/**
 * Adjusts the configured paths to directories that Apache Kafka created. Kafka reads properties files as ISO
 * 8859-1, so its directory for `größe` is named `grÃ¶Ã\u009fe`. That name is used if it is formatted and the
 * intended one is not.
 */
export async function locateDirectories(disk: Disk, config: StaticConfig): Promise<StaticConfig> {
  const found = new Map<string, string>()
  for (const path of new Set([...config.logDirs, config.metadataLogDir])) {
    const misread = misreadPath(path)
    const isThere = misread !== path && !(await isFormatted(disk, path))
    if (isThere && (await isFormatted(disk, misread))) found.set(path, misread)
  }
  if (found.size === 0) return config
  const located = (path: string): string => found.get(path) ?? path
  return {
    ...config,
    logDirs: config.logDirs.map(located),
    metadataLogDir: located(config.metadataLogDir),
  }
}

/** Whether the directory has a `meta.properties` file. A disk error counts as no. */
async function isFormatted(disk: Disk, path: string): Promise<boolean> {
  try {
    return (await disk.status(`${path}/meta.properties`)) !== undefined
  } catch (error) {
    if (error instanceof DiskError) return false
    throw error
  }
}

/**
 * Returns a path as Java misreads it from a UTF-8 properties file, which it decodes as Latin-1. ASCII paths are
 * unchanged.
 */
export function misreadPath(path: string): string {
  return Buffer.from(path, 'utf8').toString('latin1')
}
