import type { Principal } from '@samsa/network'
import {
  DecodeError,
  defaultPrincipalData,
  defaultPrincipalDataSchema,
  Reader,
  Writer,
} from '@samsa/protocol'

/** Formats a principal as in metadata records and ACLs, such as `User:alice`. */
export const principalText = ({ type, name }: Principal): string => `${type}:${name}`

export function principalOfText(text: string): Principal {
  const colon = text.indexOf(':')
  return { type: text.slice(0, colon), name: text.slice(colon + 1) }
}

const VERSION = 0

/** Serializes a principal like Kafka's default principal builder: a version, then the principal data. */
export function principalBytes({ type, name, isTokenAuthenticated }: Principal): Uint8Array {
  const writer = new Writer()
  writer.int16(VERSION)
  const data = defaultPrincipalData({
    type,
    name,
    tokenAuthenticated: isTokenAuthenticated === true,
  })
  defaultPrincipalDataSchema.codec.encode(writer, data, VERSION)
  return writer.finishBytes()
}

/** Deserializes a principal. Returns undefined if the bytes are invalid or come from another principal builder. */
export function principalOf(bytes: Uint8Array | null): Principal | undefined {
  if (bytes === null) return undefined
  try {
    const reader = new Reader(bytes)
    const version = reader.int16()
    if (version !== VERSION) return undefined
    const { type, name, tokenAuthenticated } = defaultPrincipalDataSchema.codec.decode(
      reader,
      version,
    )
    return { type, name, isTokenAuthenticated: tokenAuthenticated }
  } catch (error) {
    if (error instanceof DecodeError) return undefined
    throw error
  }
}
