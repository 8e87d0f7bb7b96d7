import type { Disk } from '@samsa/base'
import { codeOf } from './problems.ts'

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
