import { NetError } from './net.ts'
import { errnoOf, netError } from './node-errors.ts'

/** OpenSSL error codes for a certificate chain that does not end in a trusted certificate. */
export const UNTRUSTED: RegExp = /SELF_SIGNED|UNABLE_TO_(GET_ISSUER|VERIFY_LEAF)|CERT_SIGNATURE/
/** OpenSSL error codes for bytes that are not a TLS record. */
export const NOT_TLS: RegExp = /WRONG_VERSION_NUMBER|PACKET_LENGTH_TOO_LONG|UNKNOWN_PROTOCOL/

const reasons: readonly (readonly [code: RegExp, reason: string])[] = [
  [UNTRUSTED, "the peer's certificate is not signed by a CA in the truststore"],
  [NOT_TLS, 'the peer is not using TLS (check security.protocol)'],
  [/CERT_HAS_EXPIRED/, "the peer's certificate has expired"],
  [/CERT_NOT_YET_VALID/, "the peer's certificate is not valid yet"],
  [/INVALID_PURPOSE/, "the key usage of the peer's certificate does not allow this use"],
  [
    /INVALID_CA/,
    "the peer's certificate is signed by a certificate that is not a CA (basicConstraints)",
  ],
  [/DID_NOT_RETURN_A_CERT/, 'the peer sent no certificate, but ssl.client.auth requires one'],
  [
    /UNSUPPORTED_PROTOCOL|VERSION_TOO_LOW|ALERT_PROTOCOL_VERSION/,
    'client and server have no TLS version in common (ssl.enabled.protocols)',
  ],
  [/NO_SHARED_CIPHER/, 'client and server have no cipher suite in common (ssl.cipher.suites)'],
  [/ALERT_CERTIFICATE_REQUIRED/, 'the peer requires a certificate (ssl.keystore.location)'],
  [/ALERT_UNKNOWN_CA/, 'the peer does not trust the CA that signed our certificate'],
  [/ALERT_CERTIFICATE_EXPIRED/, 'the peer reports that our certificate has expired'],
  [/ALERT_.*CERTIFICATE/, 'the peer does not accept our certificate'],
  [
    /ALERT_HANDSHAKE_FAILURE/,
    'the peer rejected the handshake: it may require a certificate or different cipher suites',
  ],
]

/** Returns a readable reason for a TLS failure, without OpenSSL's source locations. */
export function tlsReason(error: Error): string {
  const code = errnoOf(error)
  const detail =
    'reason' in error && typeof error.reason === 'string' ? error.reason : error.message
  if (code === 'ERR_TLS_CERT_ALTNAME_INVALID') {
    return `hostname verification failed: the peer's certificate does not match the host (${detail.trim()})`
  }
  return reasons.find(([pattern]) => pattern.test(code))?.[1] ?? detail.trim()
}

/**
 * Converts an error to `NET_TLS`, unless the underlying TCP connection failed. `what` names the connection in the
 * message.
 */
export function tlsError(error: Error, what: string): NetError {
  const below = netError(error, what)
  return below.code === 'NET_IO' && !('syscall' in error)
    ? new NetError('NET_TLS', `${what}: TLS failed: ${tlsReason(error)}`, { cause: error })
    : below
}
