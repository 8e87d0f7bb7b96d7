import type { Disk } from '@samsa/base'
import { type SecurityProperties, STORE_BYTES_MAX } from '@samsa/security'

/**
 * Records the properties and files that TLS settings were read from, to detect changes. Files are compared by
 * content, because timestamps and inodes miss swapped symbolic links and quick rewrites.
 */
export class TlsInputs implements SecurityProperties {
  readonly #properties: SecurityProperties
  readonly #disk: Pick<Disk, 'readFile'>
  readonly #keys = new Set<string>()
  readonly #files = new Map<string, Promise<Uint8Array>>()

  constructor(properties: SecurityProperties, disk: Pick<Disk, 'readFile'>) {
    this.#properties = properties
    this.#disk = disk
  }

  get(key: string): string | undefined {
    this.#keys.add(key)
    return this.#properties.get(key)
  }

  nameOf(key: string): string {
    return this.#properties.nameOf(key)
  }

  /**
   * Reads a keystore or truststore file and caches it, so that a listener's server and client TLS settings come
   * from the same bytes.
   */
  readFile(path: string): Promise<Uint8Array> {
    const content = this.#files.get(path) ?? this.#disk.readFile(path, STORE_BYTES_MAX)
    this.#files.set(path, content)
    return content
  }

  /** Whether the properties and files are unchanged since they were read. */
  async areCurrent(properties: SecurityProperties): Promise<boolean> {
    if ([...this.#keys].some((key) => properties.get(key) !== this.get(key))) return false
    for (const [path, content] of this.#files) {
      const now = await orEmpty(this.#disk.readFile(path, STORE_BYTES_MAX))
      if (Buffer.compare(now, await orEmpty(content)) !== 0) return false
    }
    return true
  }
}

function orEmpty(content: Promise<Uint8Array>): Promise<Uint8Array> {
  return content.catch(() => new Uint8Array(0))
}
