import {
  type Disk,
  DiskError,
  parseProperties,
  propertyText,
  replaceFile,
  type Uuid,
} from '@samsa/base'
import { readTextFile } from '@samsa/log'
import { parseUuid } from '@samsa/protocol'

/** The file that lists a node's log directories. It is written to each of them if the node has more than one. */
const KNOWN_DIRECTORIES_FILE = 'directories.properties'
const KNOWN_DIRECTORIES_BYTES_MAX = 1_048_576
const METADATA_KEY = 'metadata.log.dir'

/**
 * The paths that a node's log directories had when it last ran; the cluster metadata stores only their IDs. The
 * paths are used to name a missing directory in error messages, and to find the metadata log after a config change.
 */
export interface KnownDirectories {
  /**
   * The absolute path of the directory that held the metadata log. All paths in `directories.properties` are
   * absolute.
   */
  readonly metadataLogDir: string
  /** The path of each log directory, by its `directory.id`. */
  readonly paths: ReadonlyMap<Uuid, string>
}

export function formatKnownDirectories({ metadataLogDir, paths }: KnownDirectories): string {
  const lines = [...paths].map(([id, path]) => `${id}=${propertyText(path)}`)
  return [
    '# The paths of the log directories when this node last ran, by directory.id. Samsa uses this file',
    '# to name a missing directory in messages. Deleting it loses no data.',
    `${METADATA_KEY}=${propertyText(metadataLogDir)}`,
    ...lines.sort(),
    '',
  ].join('\n')
}

/**
 * Parses `directories.properties`. Returns undefined if it is malformed, because the file is only a hint and
 * correctness does not depend on it.
 */
export function parseKnownDirectories(text: string): KnownDirectories | undefined {
  const parsed = parseProperties(text)
  const metadataLogDir = parsed.ok ? parsed.value.get(METADATA_KEY) : undefined
  if (!parsed.ok || metadataLogDir === undefined) return undefined
  const paths = new Map<Uuid, string>()
  for (const [key, path] of parsed.value) {
    const id = parseUuid(key)
    if (id !== null) paths.set(id, path)
  }
  return { metadataLogDir, paths }
}

/** Reads `directories.properties`; undefined if the file is missing or unreadable. */
export async function readKnownDirectories(
  disk: Disk,
  directory: string,
): Promise<KnownDirectories | undefined> {
  try {
    const path = `${directory}/${KNOWN_DIRECTORIES_FILE}`
    const text = await readTextFile(disk, path, KNOWN_DIRECTORIES_BYTES_MAX)
    return text === undefined ? undefined : parseKnownDirectories(text)
  } catch (error) {
    if (error instanceof DiskError) return undefined
    throw error
  }
}

/** Writes `directories.properties` unless its content is unchanged. Rejects with `DiskError`. */
export async function writeKnownDirectories(
  disk: Disk,
  directory: string,
  known: KnownDirectories,
): Promise<void> {
  const text = formatKnownDirectories(known)
  const path = `${directory}/${KNOWN_DIRECTORIES_FILE}`
  const before = await readTextFile(disk, path, KNOWN_DIRECTORIES_BYTES_MAX)
  if (before !== text) {
    await replaceFile(disk, directory, KNOWN_DIRECTORIES_FILE, Buffer.from(text))
  }
}
