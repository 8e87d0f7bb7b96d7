/**
 * Builds the TLS alert for a rejected client certificate. Node lets OpenSSL accept any client certificate and
 * reports a bad one only afterwards, so OpenSSL sends no alert. Without one, the client would see only a lost
 * connection and retry until it times out. The alert is sent in place of the server's last handshake messages,
 * which are still unsent when Node reports the error.
 */
import type { CipherGCMTypes } from 'node:crypto'

import { UNTRUSTED } from './node-tls-errors.ts'

const ALERT = 21
const APPLICATION_DATA = 23
const FATAL = 2
const TAG_BYTES = 16
/** TLS alert codes (RFC 8446, section 6). */
const alerts = { badCertificate: 42, certificateExpired: 45, unknownCa: 48 } as const

const suites: Readonly<Record<string, readonly [cipher: string, keyBytes: number, hash: string]>> =
  {
    TLS_AES_128_GCM_SHA256: ['aes-128-gcm', 16, 'sha256'],
    TLS_AES_256_GCM_SHA384: ['aes-256-gcm', 32, 'sha384'],
    TLS_CHACHA20_POLY1305_SHA256: ['chacha20-poly1305', 32, 'sha256'],
  }

/** Returns the TLS 1.3 server application traffic secret, if this key log line contains it. */
export function serverSecretIn(line: Buffer): Uint8Array | undefined {
  const [label, , secret = ''] = line.toString('latin1').trim().split(' ')
  return label === 'SERVER_TRAFFIC_SECRET_0' ? Buffer.from(secret, 'hex') : undefined
}

/**
 * Builds the TLS alert record that rejects a certificate with the given OpenSSL error code. In TLS 1.2 the alert is
 * unencrypted, so no traffic secret is needed.
 */
export function certificateAlert(
  code: string,
  cipherSuite: string,
  secret: Uint8Array | undefined,
): Uint8Array {
  const suite = suites[cipherSuite]
  if (secret === undefined || suite === undefined) {
    return Uint8Array.of(ALERT, 3, 3, 0, 2, FATAL, alertFor(code))
  }
  const { createCipheriv, createHmac } = process.getBuiltinModule('node:crypto')
  const [algorithm, keyBytes, hash] = suite
  // Derives the TLS record key or IV with HKDF-Expand-Label (RFC 8446, section 7.1). The alert is the first record
  // under this key, so its nonce is the unchanged IV.
  const expand = (label: string, sizeBytes: number): Uint8Array =>
    createHmac(hash, secret)
      .update(Uint8Array.of(0, sizeBytes, label.length, ...Buffer.from(label), 0, 1))
      .digest()
      .subarray(0, sizeBytes)
  const content = Uint8Array.of(FATAL, alertFor(code), ALERT)
  const header = Uint8Array.of(APPLICATION_DATA, 3, 3, 0, content.length + TAG_BYTES)
  const [key, iv] = [expand('tls13 key', keyBytes), expand('tls13 iv', 12)]
  const cipher = createCipheriv(algorithm as CipherGCMTypes, key, iv).setAAD(header)
  return Buffer.concat([header, cipher.update(content), cipher.final(), cipher.getAuthTag()])
}

function alertFor(code: string): number {
  if (code === 'CERT_HAS_EXPIRED') return alerts.certificateExpired
  return UNTRUSTED.test(code) ? alerts.unknownCa : alerts.badCertificate
}
