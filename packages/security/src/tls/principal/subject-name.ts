import type { Der } from '../../der/read.ts'
import { tags } from '../../der/tags.ts'
import { attributeOids, subjectOf } from '../../der/x509.ts'

/** Limits the subject size, because mapping rules are backtracking regular expressions. */
const SUBJECT_BYTES_MAX = 2048

const oneByteStrings: readonly number[] = [
  tags.printableString,
  tags.teletexString,
  tags.ia5String,
  tags.generalString,
]

/**
 * Formats a certificate's subject like Java's `X500Principal.getName()` (RFC 2253), the form used in ACLs. Returns
 * undefined if it is too long or any part is unreadable.
 */
export function subjectName(certificate: Uint8Array): string | undefined {
  try {
    const subject = subjectOf(certificate)
    if (subject.content.length > SUBJECT_BYTES_MAX) return undefined
    return subject
      .children()
      .map((part) => part.children().map(attributeText).join('+'))
      .reverse()
      .join(',')
  } catch {
    return undefined
  }
}

function attributeText(attribute: Der): string {
  const id = attribute.child(0).oid()
  const value = attribute.child(1)
  const keyword = Object.entries(attributeOids).find(([, each]) => each === id)?.[0]
  const text = keyword === undefined ? undefined : decode(value)
  return `${keyword ?? id}=${text === undefined ? `#${value.encoded.toString('hex')}` : escape(text)}`
}

/**
 * Decodes an ASN.1 string in a certificate subject. Throws for invalid text, because replacement characters could
 * give two subjects the same name.
 */
function decode({ tag, content }: Der): string | undefined {
  if (oneByteStrings.includes(tag)) return content.toString('latin1')
  if (tag !== tags.utf8String && tag !== tags.bmpString) return undefined
  const encoding = tag === tags.utf8String ? 'utf-8' : 'utf-16be'
  return new TextDecoder(encoding, { fatal: true, ignoreBOM: true }).decode(content)
}

function escape(text: string): string {
  return text
    .replace(/[,=+<>#;"\\]/g, '\\$&')
    .replaceAll('\0', '\\00')
    .replace(/^[ \r]+|[ \r]+$/g, (edge) => edge.replace(/[ \r]/g, '\\$&'))
}
