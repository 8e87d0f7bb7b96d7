import { type Disk, DiskError, type FileDescriptor, type SyncClass } from './disk.ts'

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
export type FileContent = Uint8Array | Iterable<Uint8Array> | AsyncIterable<Uint8Array>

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
  // Most of these files are new. Truncating one would cost a call, and make ext4 write it out when it is closed.
  const created = await disk.open(path, 'exclusive').catch((error: unknown) => {
    if (error instanceof DiskError && error.code === 'DISK_EXISTS') return undefined
    throw error
  })
  const file = created ?? (await disk.open(path, 'create'))
  try {
    if (created === undefined) await disk.truncate(file, 0)
    let position = 0
    for await (const piece of content instanceof Uint8Array ? [content] : content) {
      await writeFully(disk, file, piece, position)
      position += piece.length
    }
    await syncFile(disk, file, syncClass)
  } finally {
    await disk.close(file)
  }
}
