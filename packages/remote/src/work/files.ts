import type { Disk } from '@samsa/base'
import { codeOf } from './problems.ts'

/** Replaces a file atomically and durably. Each piece is produced just before it is written. */
export async function replaceFile(
  disk: Disk,
  directory: string,
  name: string,
  pieces: Iterable<Uint8Array>,
): Promise<void> {
  const temporary = `${directory}/${name}.tmp`
  const file = await disk.open(temporary, 'create')
  try {
    await disk.truncate(file, 0)
    let position = 0
    for (let piece of pieces) {
      while (piece.length > 0) {
        const count = await new Promise<number>((resolve, reject) => {
          disk.writev(file, [piece], position, (error, bytes) =>
            error === null ? resolve(bytes) : reject(error),
          )
        })
        position += count
        piece = piece.subarray(count)
      }
    }
    await new Promise<void>((resolve, reject) => {
      disk.datasync(file, 'flush', (error) => (error === null ? resolve() : reject(error)))
    })
  } finally {
    await disk.close(file)
  }
  await disk.rename(temporary, `${directory}/${name}`)
  await disk.syncDirectory(directory)
}

export async function readFileIfThere(
  disk: Disk,
  path: string,
  bytesMax: number,
): Promise<Uint8Array | undefined> {
  try {
    return await disk.readFile(path, bytesMax)
  } catch (error) {
    if (codeOf(error) === 'DISK_NOT_FOUND') return undefined
    throw error
  }
}
