import { UsageError } from '../frame/usage-error.ts'

const named: Readonly<Record<string, string>> = {
  n: '\n',
  r: '\r',
  t: '\t',
  '0': '\0',
  '\\': '\\',
}

/** Converts text with escapes such as `\n` and `\x1f` to bytes. Throws `UsageError` for an unknown escape. */
export function parseEscapes(text: string, label: string): Uint8Array {
  const pieces: Buffer[] = []
  let plainFrom = 0
  for (let at = text.indexOf('\\'); at >= 0; at = text.indexOf('\\', plainFrom)) {
    pieces.push(Buffer.from(text.slice(plainFrom, at)))
    const hex = /^x([\da-f]{2})/i.exec(text.slice(at + 1, at + 4))?.[1]
    const letter = text[at + 1] ?? ''
    const character = hex === undefined ? named[letter] : undefined
    if (hex === undefined && character === undefined) {
      const known = 'Valid escapes are \\n \\r \\t \\0 \\xNN and \\\\.'
      throw new UsageError(`${label}: unknown escape "\\${letter}". ${known}`)
    }
    pieces.push(hex === undefined ? Buffer.from(character!) : Buffer.from(hex, 'hex'))
    plainFrom = at + (hex === undefined ? 2 : 4)
  }
  pieces.push(Buffer.from(text.slice(plainFrom)))
  return Buffer.concat(pieces)
}
