import { NetError } from './net.ts'
import { errnoOf, netError } from './node-errors.ts'

/** OpenSSL's codes for a chain that leads to no trusted certificate. */
export const UNTRUSTED: RegExp = /SELF_SIGNED|UNABLE_TO_(GET_ISSUER|VERIFY_LEAF)|CERT_SIGNATURE/
/** Its codes for bytes that are no TLS record. */
export const NOT_TLS: RegExp = /WRONG_VERSION_NUMBER|PACKET_LENGTH_TOO_LONG|UNKNOWN_PROTOCOL/

const reasons: readonly (readonly [code: RegExp, reason: string])[] = [
  [UNTRUSTED, "the peer's certificate is not signed by an authority of the truststore"],
  [NOT_TLS, 'the peer does not speak TLS (security.protocol)'],
  [/CERT_HAS_EXPIRED/, "the peer's certificate has expired"],
  [/CERT_NOT_YET_VALID/, "the peer's certificate is not valid yet"],
  [/INVALID_PURPOSE/, "the key usage of the peer's certificate does not allow this use"],
  [/INVALID_CA/, "the peer's certificate is signed by one that is no CA (basicConstraints)"],
  [/DID_NOT_RETURN_A_CERT/, 'the peer has shown no certificate, and ssl.client.auth requires one'],
  [
    /UNSUPPORTED_PROTOCOL|VERSION_TOO_LOW|ALERT_PROTOCOL_VERSION/,
    'the two ends share no version of TLS (ssl.enabled.protocols)',
  ],
  [/NO_SHARED_CIPHER/, 'the two ends share no cipher suite (ssl.cipher.suites)'],
  [/ALERT_CERTIFICATE_REQUIRED/, 'the peer requires a certificate (ssl.keystore.location)'],
  [/ALERT_UNKNOWN_CA/, 'the peer does not trust the authority that signed our certificate'],
  [/ALERT_CERTIFICATE_EXPIRED/, 'the peer says that our certificate has expired'],
  [/ALERT_.*CERTIFICATE/, 'the peer does not accept our certificate'],
  [
    /ALERT_HANDSHAKE_FAILURE/,
    'the peer refuses the handshake: it may require a certificate, or other cipher suites',
  ],
]

/** Why TLS failed, without OpenSSL's source lines. */
export function tlsReason(error: Error): string {
  const code = errnoOf(error)
  const detail =
    'reason' in error && typeof error.reason === 'string' ? error.reason : error.message
  if (code === 'ERR_TLS_CERT_ALTNAME_INVALID') {
    return `the peer's certificate does not name the host that was dialled (${detail.trim()})`
  }
  return reasons.find(([pattern]) => pattern.test(code))?.[1] ?? detail.trim()
}

/** `NET_TLS`, unless the connection below TLS has failed. `what` says which connection. */
export function tlsError(error: Error, what: string): NetError {
  const below = netError(error, what)
  return below.code === 'NET_IO' && !('syscall' in error)
    ? new NetError('NET_TLS', `${what}: TLS failed: ${tlsReason(error)}`, { cause: error })
    : below
}
