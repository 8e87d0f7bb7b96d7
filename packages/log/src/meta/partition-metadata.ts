import { type Disk, renameOver, type Uuid, ZERO_UUID } from '@samsa/base'
import { parseUuid } from '@samsa/protocol'
import { LogFileFormatError } from '../errors.ts'
import { readTextFile } from '../files/small-files.ts'
import { PARTITION_METADATA_FILE } from '../files/names.ts'

/**
 * Size limit for `partition.metadata`, which holds a partition directory's topic ID. As in Kafka, it has no
 * trailing newline.
 */
const PARTITION_METADATA_BYTES_MAX = 4096

export function formatPartitionMetadata(topicId: Uuid): string {
  return `version: 0\ntopic_id: ${topicId}`
}

/** Parses a `partition.metadata` file and returns its topic ID. Throws `LogFileFormatError`. */
export function parsePartitionMetadata(text: string, path: string): Uuid {
  const match = /^version: (\d+)\r?\ntopic_id: (\S+)\s*$/.exec(text)
  if (match === null)
    throw new LogFileFormatError(path, 'expected a version line and a topic_id line')
  if (match[1] !== '0') throw new LogFileFormatError(path, `unsupported version ${match[1]}`)
  const id = parseUuid(match[2]!)
  if (id === null || id === ZERO_UUID) {
    throw new LogFileFormatError(path, `invalid topic_id ${JSON.stringify(match[2])}`)
  }
  return id
}

/** Reads the topic ID from `partition.metadata`. Returns undefined if the file does not exist. */
export async function readPartitionMetadata(
  disk: Disk,
  directory: string,
): Promise<Uuid | undefined> {
  const path = `${directory}/${PARTITION_METADATA_FILE}`
  const text = await readTextFile(disk, path, PARTITION_METADATA_BYTES_MAX)
  return text === undefined ? undefined : parsePartitionMetadata(text, path)
}

/**
 * Writes and syncs `partition.metadata` under a temporary name, then renames it. The caller must sync the
 * directory. If a crash loses the file, it is written again when the partition is next opened.
 */
export async function writePartitionMetadata(
  disk: Disk,
  directory: string,
  topicId: Uuid,
): Promise<void> {
  const content = Buffer.from(formatPartitionMetadata(topicId))
  await renameOver(disk, directory, PARTITION_METADATA_FILE, content)
}
