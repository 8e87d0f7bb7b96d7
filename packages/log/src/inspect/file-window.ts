import type { Disk, FileDescriptor } from '@samsa/base'

const WINDOW_BYTES = 262_144

/** Reads an open file synchronously through a sliding window, for tools that scan whole files. */
export class FileWindow {
  readonly sizeBytes: number
  readonly #disk: Disk
  readonly #file: FileDescriptor
  #buffer: Uint8Array
  #start = 0
  #end = 0

  constructor(disk: Disk, file: FileDescriptor, sizeBytes: number) {
    this.sizeBytes = sizeBytes
    this.#disk = disk
    this.#file = file
    this.#buffer = new Uint8Array(Math.min(WINDOW_BYTES, sizeBytes))
  }

  /** The part of the file that is currently in memory. The next `load` may overwrite it. */
  get bytes(): Uint8Array {
    return this.#buffer
  }

  /**
   * Reads a byte range of the file into the read buffer, and returns its position in that buffer. Returns −1 if the
   * file is too short. Throws `DiskError`.
   */
  load(position: number, count: number): number {
    if (position + count > this.sizeBytes) return -1
    if (position >= this.#start && position + count <= this.#end) return position - this.#start
    if (count > this.#buffer.length) this.#buffer = new Uint8Array(count)
    const wanted = Math.min(this.#buffer.length, this.sizeBytes - position)
    const found = this.#disk.readNow(this.#file, this.#buffer.subarray(0, wanted), position)
    this.#start = position
    this.#end = position + found
    return found < count ? -1 : 0
  }
}
