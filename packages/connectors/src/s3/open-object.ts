import type { Schema } from '@samsa/connect/api'
import type { ObjectWriter, Upload } from '@samsa/object-store'
import type { Container, Format } from './format.ts'

/** An estimate of the heap that an unfinished S3 object takes besides its buffered bytes. */
const OVERHEAD_BYTES = 1024
const EMPTY = Buffer.alloc(0)

/** An S3 object that is still being filled or uploaded. A method that has failed may be called again. */
export class OpenObject {
  readonly key: string
  readonly schema: Schema | undefined
  /** How many bytes of the S3 object are encoded and wait for upload. */
  readyBytes = 0
  readonly #container: Container
  readonly #separator: string
  readonly #blockBytesMax: number
  #ready: Uint8Array[] = []
  #block: Buffer = EMPTY
  #blockBytes = 0
  #blockCount = 0
  #upload: Upload | undefined

  constructor(key: string, schema: Schema | undefined, format: Format) {
    this.key = key
    this.schema = schema
    this.#container = format.createContainer(key, schema)
    this.#separator = format.separator
    this.#blockBytesMax = format.blockBytes
    this.#addReady(this.#container.header)
  }

  get memoryBytes(): number {
    return (
      OVERHEAD_BYTES + this.readyBytes + this.#block.length + (this.#container.memoryBytes ?? 0)
    )
  }

  /** Copies the record, because a view would keep a whole fetch response in memory. */
  append(record: string | Uint8Array): void {
    const end = this.#blockBytes + Buffer.byteLength(record) + Buffer.byteLength(this.#separator)
    if (end > this.#block.length) {
      const doubled = Math.min(this.#block.length * 2, this.#blockBytesMax)
      const larger = Buffer.allocUnsafeSlow(Math.max(end, doubled))
      this.#block.copy(larger, 0, 0, this.#blockBytes)
      this.#block = larger
    }
    if (typeof record === 'string') this.#block.write(record + this.#separator, this.#blockBytes)
    else {
      this.#block.set(record, this.#blockBytes)
      this.#block.write(this.#separator, this.#blockBytes + record.length)
    }
    this.#blockBytes = end
    this.#blockCount++
    if (end >= this.#blockBytesMax) this.#endBlock()
  }

  /** Adds the S3 object's last block and its trailer. Call it once, before `complete` uploads them. */
  seal(): void {
    if (this.#blockCount > 0) this.#endBlock()
    this.#addReady(this.#container.trailer())
  }

  async uploadPart(store: ObjectWriter): Promise<void> {
    this.#upload ??= await store.startUpload(this.key)
    const { partBytes = this.readyBytes } = this.#upload
    if (this.readyBytes < partBytes) return
    while (this.readyBytes > 0 && this.readyBytes >= partBytes)
      await this.#addPart(this.#upload, partBytes)
    // The rest is copied, because a view would keep the uploaded parts in memory.
    this.#ready = [Buffer.concat(this.#ready)]
  }

  async complete(store: ObjectWriter): Promise<void> {
    const upload = this.#upload
    if (upload === undefined) return store.put(this.key, this.#joinReady())
    while (this.readyBytes > 0)
      await this.#addPart(upload, Math.min(upload.partBytes ?? Infinity, this.readyBytes))
    await upload.complete()
  }

  async abort(): Promise<void> {
    await this.#upload?.abort()
  }

  async #addPart(upload: Upload, sizeBytes: number): Promise<void> {
    const ready = this.#joinReady()
    await upload.addPart(ready.subarray(0, sizeBytes))
    this.#ready = [ready.subarray(sizeBytes)]
    this.readyBytes -= sizeBytes
  }

  #endBlock(): void {
    this.#addReady(
      this.#container.wrapBlock(this.#block.subarray(0, this.#blockBytes), this.#blockCount),
    )
    this.#block = EMPTY
    this.#blockBytes = 0
    this.#blockCount = 0
  }

  #addReady(bytes: Uint8Array): void {
    this.#ready.push(bytes)
    this.readyBytes += bytes.length
  }

  #joinReady(): Uint8Array {
    if (this.#ready.length !== 1) this.#ready = [Buffer.concat(this.#ready)]
    return this.#ready[0]!
  }
}
