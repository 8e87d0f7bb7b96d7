import { type Disk, DiskError, type FileDescriptor, type SyncClass } from '@samsa/base'

/** Promise wrapper around the callback-based `writev` that repeats until all bytes are written. */
export async function writeFully(
  disk: Disk,
  file: number,
  bytes: Uint8Array,
  position: number,
): Promise<void> {
  let written = 0
  while (written < bytes.length) {
    const rest = written === 0 ? bytes : bytes.subarray(written)
    written += await transferred((done) => disk.writev(file, [rest], position + written, done))
  }
}

/** Promise wrapper around `datasync`. */
export function syncFile(
  disk: Disk,
  file: FileDescriptor,
  syncClass: SyncClass = 'flush',
): Promise<void> {
  return new Promise((resolve, reject) => {
    disk.datasync(file, syncClass, (error) => (error === null ? resolve() : reject(error)))
  })
}

export function transferred(
  start: (done: (error: DiskError | null, bytes: number) => void) => void,
): Promise<number> {
  return new Promise((resolve, reject) => {
    start((error, bytes) => (error === null ? resolve(bytes) : reject(error)))
  })
}

/** File content. Large content can be an iterable of pieces, each produced just before it is written. */
export type FileContent = Uint8Array | Iterable<Uint8Array>

export interface ReplaceOptions {
  /** Name of the file while it is being written. Defaults to the final name plus `.tmp`. */
  readonly temporaryName?: string
  /** Scheduling priority of the fsync. Defaults to that of a segment flush. */
  readonly syncClass?: SyncClass
}

/**
 * Atomically replaces a file: writes and syncs a temporary file, renames it over the target, and syncs the
 * directory. After a crash at any point, the file has either the old or the new content. A temporary file left by a
 * crash is overwritten.
 */
export async function replaceFile(
  disk: Disk,
  directory: string,
  name: string,
  content: FileContent,
  options: ReplaceOptions = {},
): Promise<void> {
  await renameOver(disk, directory, name, content, options)
  await disk.syncDirectory(directory)
}

/**
 * Like `replaceFile`, but does not sync the directory. Until the caller does, a crash may leave either the old or
 * the new content.
 */
export async function renameOver(
  disk: Disk,
  directory: string,
  name: string,
  content: FileContent,
  { temporaryName = `${name}.tmp`, syncClass = 'flush' }: ReplaceOptions = {},
): Promise<void> {
  const temporary = `${directory}/${temporaryName}`
  await writeNewFile(disk, temporary, content, syncClass)
  await disk.rename(temporary, `${directory}/${name}`)
}

/** Writes and syncs a file, replacing its content. The directory entry is durable only after `syncDirectory`. */
export async function writeNewFile(
  disk: Disk,
  path: string,
  content: FileContent,
  syncClass: SyncClass = 'flush',
): Promise<void> {
  const file = await disk.open(path, 'create')
  try {
    await disk.truncate(file, 0)
    let position = 0
    for (const piece of content instanceof Uint8Array ? [content] : content) {
      await writeFully(disk, file, piece, position)
      position += piece.length
    }
    await syncFile(disk, file, syncClass)
  } finally {
    await disk.close(file)
  }
}

/** Size of the initial buffer for reading a small file. */
const SMALL_FILE_BYTES = 4096

/**
 * Reads a whole small file; returns undefined if it does not exist. The read is synchronous because startup reads
 * three such files per partition, and a round trip through the thread pool costs more than the read. Rejects with
 * `DiskError`, with `DISK_TOO_LARGE` if the file exceeds `sizeBytesMax`.
 */
export async function readSmallFile(
  disk: Disk,
  path: string,
  sizeBytesMax: number,
): Promise<Uint8Array | undefined> {
  const file = await openIfThere(disk, path)
  if (file === undefined) return undefined
  try {
    let bytes = new Uint8Array(SMALL_FILE_BYTES)
    let count = disk.readNow(file, bytes, 0)
    if (count === bytes.length) {
      const sizeBytes = await disk.sizeOf(file)
      if (sizeBytes > sizeBytesMax) {
        const detail = `the file has ${sizeBytes} bytes, but the limit is ${sizeBytesMax}`
        throw new DiskError('DISK_TOO_LARGE', 'read', path, detail)
      }
      bytes = new Uint8Array(sizeBytes)
      count = disk.readNow(file, bytes, 0)
    }
    return bytes.subarray(0, count)
  } finally {
    await disk.close(file)
  }
}

export async function openIfThere(disk: Disk, path: string): Promise<FileDescriptor | undefined> {
  try {
    return await disk.open(path, 'read')
  } catch (error) {
    if (isNotFound(error)) return undefined
    throw error
  }
}

/** Reads a small file as UTF-8; returns undefined if it does not exist. Rejects like `readSmallFile`. */
export async function readTextFile(
  disk: Disk,
  path: string,
  sizeBytesMax: number,
): Promise<string | undefined> {
  const bytes = await readSmallFile(disk, path, sizeBytesMax)
  return bytes === undefined ? undefined : Buffer.from(bytes).toString('utf8')
}

export async function unlinkIfThere(disk: Disk, path: string): Promise<void> {
  try {
    await disk.unlink(path)
  } catch (error) {
    if (!isNotFound(error)) throw error
  }
}

export function isNotFound(error: unknown): boolean {
  return error instanceof DiskError && error.code === 'DISK_NOT_FOUND'
}
