/** Reads PEM (RFC 7468) with any whitespace or none, because values in properties files lose their line breaks. */
import { createPrivateKey, type KeyObject, X509Certificate } from 'node:crypto'
import { Der } from '../../der/read.ts'
import { PasswordCrypto } from './password-crypto.ts'
import { type Store, StoreError } from './store.ts'

interface Block {
  readonly label: string
  /** The PEM block's content without whitespace. */
  readonly body: string
}

/** Reads certificates and a private key from PEM text. For a PEM file, both arguments are the same text. */
export function readPem(certificateText: string, keyText: string): Store {
  const certificates = certificatesOf(certificateText)
  const keys = blocksOf(keyText, 'PRIVATE KEY')
  if (keys.length > 1)
    throw new StoreError('store', `contains ${keys.length} private keys: keep one`)
  return {
    keys: keys.map((block) => ({
      unlock: (password) => unlock(block, password),
      certificates,
      sharesCertificates: false,
    })),
    trusted: certificates,
  }
}

function certificatesOf(text: string): X509Certificate[] {
  try {
    return blocksOf(text, 'CERTIFICATE').map(
      ({ body }) => new X509Certificate(Buffer.from(body, 'base64')),
    )
  } catch {
    throw new StoreError('certificates', 'contains a corrupt or truncated certificate')
  }
}

function blocksOf(text: string, kind: string): Block[] {
  // In environment variables, line breaks may appear as a literal `\n`.
  const spaced = text.replace(/\\[rn]?/g, ' ').replace(/\s+/g, ' ')
  return spaced
    .split('--BEGIN ')
    .slice(1)
    .flatMap((part) => {
      const label = part.slice(0, part.indexOf('-')).trim()
      const end = part.indexOf('-----END ')
      if (end < 0) throw new RangeError('a PEM block has no END line')
      if (!label.endsWith(kind)) return []
      return [{ label, body: part.slice(label.length, end).replace(/^[ -]+| /g, '') }]
    })
}

function unlock({ label, body }: Block, password: string): KeyObject | undefined {
  if (label === 'ENCRYPTED PRIVATE KEY') {
    return new PasswordCrypto().decryptKey(new Der(Buffer.from(body, 'base64')), password)
  }
  // A key encrypted in OpenSSL's traditional format has PEM headers that give its cipher and IV.
  const [headers = '', cipher] =
    /^Proc-Type:4,ENCRYPTEDDEK-Info:(DES[\w-]+,\w{16}|[\w-]+,\w{32})/.exec(body) ?? []
  const key = [
    `-----BEGIN ${label}-----`,
    ...(cipher === undefined ? [] : ['Proc-Type: 4,ENCRYPTED', `DEK-Info: ${cipher}`, '']),
    ...(body.slice(headers.length).match(/.{1,64}/g) ?? []),
    `-----END ${label}-----`,
  ].join('\n')
  try {
    return createPrivateKey({ key, passphrase: password })
  } catch (error) {
    if (cipher === undefined) throw error
    return undefined
  }
}
