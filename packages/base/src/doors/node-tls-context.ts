import type { ConnectionOptions, SecureContext } from 'node:tls'

import { hostNameCheckOf } from './node-tls-peer.ts'
import type { TlsSettings, TlsVersion } from './tls.ts'

/** Forward secrecy and authenticated encryption only; AES-128-GCM first, because it costs least. */
const defaultCipherSuites: readonly string[] = [
  'TLS_AES_128_GCM_SHA256',
  'TLS_AES_256_GCM_SHA384',
  'TLS_CHACHA20_POLY1305_SHA256',
  'ECDHE-ECDSA-AES128-GCM-SHA256',
  'ECDHE-RSA-AES128-GCM-SHA256',
  'ECDHE-ECDSA-AES256-GCM-SHA384',
  'ECDHE-RSA-AES256-GCM-SHA384',
  'ECDHE-ECDSA-CHACHA20-POLY1305',
  'ECDHE-RSA-CHACHA20-POLY1305',
]

/** Throws what OpenSSL has against the settings. */
export function secureContextOf(settings: TlsSettings): SecureContext {
  const { identity, trusted } = settings
  const { constants } = process.getBuiltinModule('node:crypto')
  const suites = settings.cipherSuites.length > 0 ? settings.cipherSuites : defaultCipherSuites
  // Node would use its own suites for a version of which the list names none.
  const versions = settings.versions.filter((version) => suites.map(versionOf).includes(version))
  if (versions.length === 0) throw new Error('no cipher suite fits an enabled version of TLS')
  return process.getBuiltinModule('node:tls').createSecureContext({
    ...(identity && { key: identity.key, cert: identity.chain.join('\n') }),
    // As in Java, every certificate of a truststore is an anchor, whether it is a root or not.
    ...(trusted && { ca: [...trusted], allowPartialTrustChain: true }),
    ...(suites.some((suite) => suite.startsWith('DHE-')) && { dhparam: 'auto' }),
    minVersion: versions.includes('TLSv1.2') ? 'TLSv1.2' : 'TLSv1.3',
    maxVersion: versions.includes('TLSv1.3') ? 'TLSv1.3' : 'TLSv1.2',
    ciphers: suites.join(':'),
    honorCipherOrder: true,
    // Without tickets no session is resumed, so none outlives its certificate or the trust in it.
    secureOptions: constants.SSL_OP_NO_TICKET | constants.SSL_OP_NO_RENEGOTIATION,
    sessionIdContext: 'samsa',
  })
}

/** For `tls.connect`. */
export function tlsClientOptions(
  settings: TlsSettings,
  secureContext: SecureContext = secureContextOf(settings),
): ConnectionOptions {
  return {
    secureContext,
    // Whatever NODE_TLS_REJECT_UNAUTHORIZED says.
    rejectUnauthorized: true,
    checkServerIdentity: hostNameCheckOf(settings),
  }
}

function versionOf(cipherSuite: string): TlsVersion {
  return cipherSuite.startsWith('TLS_') ? 'TLSv1.3' : 'TLSv1.2'
}
