import { DiskError, transferred, writeNewFile } from '@samsa/base'
import type { LogEnvironment } from '../environment.ts'
import type { LogFile } from '../files/file-table.ts'
import { CLEANED_SUFFIX } from '../files/names.ts'
import { unlinkIfThere } from '../files/small-files.ts'

const CHUNK_BYTES = 1_048_576

/**
 * Shortens an open, pinned `.log` file by renaming a copy of its first bytes over it. Unlike ftruncate, this does not
 * zero cached pages that sockets still refer to (docs/adr/0004-sendfile.md). The descriptor stays on the old file until
 * the caller reopens it. A crash leaves either file, and the next load removes an unfinished copy.
 *
 * Returns false if the caller must truncate in place instead. Rejects with `DiskError`.
 */
export async function replaceWithPrefix(
  environment: LogEnvironment,
  directory: string,
  file: LogFile,
  sizeBytes: number,
): Promise<boolean> {
  const { disk, logger } = environment
  // On Windows, a crash in the rename could lose the segment. Without sendfile, no copy is needed there.
  if (disk.unlinksOpenRenameTarget?.() === true) return false
  // A copy that fills the disk would fail the writes of other logs.
  const volume = await disk.volume(directory).catch(() => undefined)
  const hasRoom = volume === undefined || volume.usableBytes > sizeBytes
  if (hasRoom && (await replaceUnlessFull(environment, file, sizeBytes))) {
    await disk.syncDirectory(directory)
    return true
  }
  const message =
    'no disk space to copy a segment before truncating it: slow consumers may receive corrupt records'
  logger.log('warn', message, { path: file.path, sizeBytes })
  return false
}

async function replaceUnlessFull(
  environment: LogEnvironment,
  file: LogFile,
  sizeBytes: number,
): Promise<boolean> {
  const { disk } = environment
  const copy = file.path + CLEANED_SUFFIX
  try {
    await writeNewFile(disk, copy, readPrefix(environment, file, sizeBytes))
    await disk.rename(copy, file.path)
    return true
  } catch (error) {
    // Even a failed fsync is harmless here, because the copy is discarded.
    if (!(error instanceof DiskError) || error.code !== 'DISK_FULL') throw error
    await unlinkIfThere(disk, copy)
    return false
  }
}

/** Each chunk is valid until the next one is requested. */
async function* readPrefix(
  { disk, files }: LogEnvironment,
  file: LogFile,
  sizeBytes: number,
): AsyncGenerator<Uint8Array> {
  const chunk = new Uint8Array(Math.min(CHUNK_BYTES, sizeBytes))
  for (let position = 0; position < sizeBytes;) {
    const into = chunk.subarray(0, sizeBytes - position)
    const count = await transferred((done) => disk.read(files.use(file), into, position, done))
    if (count === 0) throw new DiskError('DISK_IO', 'read', file.path, 'unexpected end of file')
    yield into.subarray(0, count)
    position += count
  }
}
