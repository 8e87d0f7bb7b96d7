import { type Disk, DiskError, type FileDescriptor } from '@samsa/base'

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
