import { Der } from './read.ts'
import { tags } from './tags.ts'
import { extensionOids, extensionsOf } from './x509.ts'

/** Bits in the first byte of the X.509 key usage extension. */
export const keyUsageBits = {
  digitalSignature: 0x80,
  keyEncipherment: 0x20,
  keyCertSign: 0x04,
} as const

/**
 * The extensions of one certificate (RFC 5280, section 4.2). Every method throws RangeError for a malformed
 * extension.
 */
export class Extensions {
  /** OIDs of all extensions. */
  readonly all: readonly string[]
  readonly critical: readonly string[]
  readonly #values: ReadonlyMap<string, Buffer>

  constructor(certificate: Uint8Array) {
    const entries = extensionsOf(Buffer.from(certificate)).map((extension) => {
      const parts = extension.children()
      const isCritical = parts.length > 2 && isTrue(parts[1])
      return { id: extension.child(0).oid(), isCritical, value: parts.at(-1)!.content }
    })
    this.all = entries.map(({ id }) => id)
    this.critical = entries.filter(({ isCritical }) => isCritical).map(({ id }) => id)
    this.#values = new Map(entries.map(({ id, value }) => [id, value]))
    if (this.#values.size < entries.length)
      throw new RangeError('a certificate extension appears twice')
  }

  /** Whether the key usage includes any of the given `keyUsageBits`. Without the extension, every usage is allowed. */
  allowsKeyUsage(bits: number): boolean {
    const value = this.#valueOf(extensionOids.keyUsage)
    return value === undefined || ((value.content[1] ?? 0) & bits) !== 0
  }

  /** Returns how many intermediate CAs may follow this one; -1 if its basic constraints do not mark it as a CA. */
  pathLength(): number {
    const [flag, limit] = this.#valueOf(extensionOids.basicConstraints)?.children() ?? []
    return isTrue(flag) ? (limit?.count() ?? Infinity) : -1
  }

  dnsNames(): string[] {
    const names = this.#valueOf(extensionOids.alternativeNames)?.children() ?? []
    return names
      .filter(({ tag }) => tag === tags.implicit + 2)
      .map(({ content }) => content.toString('latin1'))
  }

  #valueOf(id: string): Der | undefined {
    const bytes = this.#values.get(id)
    return bytes && new Der(bytes)
  }
}

function isTrue(value: Der | undefined): boolean {
  return value?.tag === tags.boolean && value.content.some((byte) => byte !== 0)
}
