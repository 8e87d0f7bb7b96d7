/**
 * Returns an unbiased integer in `0 … below − 1` (`below` 1 … 2^32) from uniform 32-bit words, using rejection
 * sampling.
 */
export function uniformInteger(below: number, nextWord: () => number): number {
  const fair = 2 ** 32 - (2 ** 32 % below)
  for (;;) {
    const word = nextWord()
    if (word < fair) return word % below
  }
}

/**
 * Formats 16 random bytes as a v4 UUID in Kafka's text form. Returns undefined if the text starts with `-`, which
 * Kafka's tools would parse as an option; the caller then retries. The version bits rule out the reserved IDs,
 * which all begin with zeros.
 */
export function v4UuidText(bytes: Uint8Array): string | undefined {
  bytes[6] = (bytes[6]! & 0x0f) | 0x40
  bytes[8] = (bytes[8]! & 0x3f) | 0x80
  const text = Buffer.from(bytes.buffer, bytes.byteOffset, 16).toString('base64url')
  return text.startsWith('-') ? undefined : text
}
