import { DiskError, transferred, writeNewFile } from '@samsa/base'
import type { LogEnvironment } from '../environment.ts'
import { TruncationDiskFullError } from '../errors.ts'
import type { LogFile } from '../files/file-table.ts'
import { CLEANED_SUFFIX } from '../files/names.ts'
import { unlinkIfThere } from '../files/small-files.ts'

const CHUNK_BYTES = 1_048_576

/**
 * Copies the first bytes of an open, pinned `.log` file, and returns the copy's path. Unlike ftruncate, renaming the copy
 * over the file does not zero cached pages that sockets still refer to (docs/adr/0004-sendfile.md). After a crash
 * before that rename, the next load removes the copy. Returns undefined if it is cancelled. Rejects with
 * `TruncationDiskFullError` or `DiskError`.
 */
export async function copyPrefix(
  environment: LogEnvironment,
  directory: string,
  file: LogFile,
  sizeBytes: number,
  isCancelled: () => boolean,
): Promise<string | undefined> {
  if (isCancelled()) return undefined
  const { disk } = environment
  // A copy that fills the disk would fail the writes of other logs.
  const hasRoom = async (): Promise<boolean> => {
    const volume = await disk.volume(directory).catch(() => undefined)
    return volume === undefined || volume.usableBytes > sizeBytes
  }
  if (!(await hasRoom())) throw new TruncationDiskFullError(file.path, sizeBytes, hasRoom)
  environment.logger.log('info', 'copying a segment to truncate it', { path: file.path, sizeBytes })
  const copy = file.path + CLEANED_SUFFIX
  try {
    await writeNewFile(disk, copy, readPrefix(environment, file, sizeBytes, isCancelled))
    if (!isCancelled()) return copy
    await unlinkIfThere(disk, copy)
    return undefined
  } catch (error) {
    // Even a failed fsync is harmless here, because the copy is discarded.
    if (!(error instanceof DiskError) || error.code !== 'DISK_FULL') throw error
    await unlinkIfThere(disk, copy)
    throw new TruncationDiskFullError(file.path, sizeBytes, hasRoom, { cause: error })
  }
}

/** Each chunk is valid until the next one is requested. */
async function* readPrefix(
  { disk, files }: LogEnvironment,
  file: LogFile,
  sizeBytes: number,
  isCancelled: () => boolean,
): AsyncGenerator<Uint8Array> {
  const chunk = new Uint8Array(Math.min(CHUNK_BYTES, sizeBytes))
  for (let position = 0; position < sizeBytes && !isCancelled();) {
    const into = chunk.subarray(0, sizeBytes - position)
    const count = await transferred((done) => disk.read(files.use(file), into, position, done))
    if (count === 0) throw new DiskError('DISK_IO', 'read', file.path, 'unexpected end of file')
    yield into.subarray(0, count)
    position += count
  }
}
