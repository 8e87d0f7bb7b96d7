import type { ConnectionOptions, SecureContext } from 'node:tls'

import { hostNameCheckOf } from './node-tls-peer.ts'
import type { TlsSettings, TlsVersion } from './tls.ts'

/**
 * The default cipher suites, all with forward secrecy and authenticated encryption. AES-128-GCM comes first because
 * it uses the least CPU.
 */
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

/** Creates the OpenSSL context for the settings. Throws if OpenSSL rejects them. */
export function buildSecureContext(settings: TlsSettings): SecureContext {
  const { identity, trusted } = settings
  const { constants } = process.getBuiltinModule('node:crypto')
  const suites = settings.cipherSuites.length > 0 ? settings.cipherSuites : defaultCipherSuites
  // Disable TLS versions that have no suite in the list, because Node would use its default suites for them.
  const versions = settings.versions.filter((version) => suites.map(versionOf).includes(version))
  if (versions.length === 0)
    throw new Error('none of the cipher suites matches an enabled TLS version')
  return process.getBuiltinModule('node:tls').createSecureContext({
    ...(identity && { key: identity.key, cert: identity.chain.join('\n') }),
    // As in Java, every certificate in the truststore is a trust anchor, even if it is not a root.
    ...(trusted && { ca: [...trusted], allowPartialTrustChain: true }),
    ...(suites.some((suite) => suite.startsWith('DHE-')) && { dhparam: 'auto' }),
    minVersion: versions.includes('TLSv1.2') ? 'TLSv1.2' : 'TLSv1.3',
    maxVersion: versions.includes('TLSv1.3') ? 'TLSv1.3' : 'TLSv1.2',
    ciphers: suites.join(':'),
    honorCipherOrder: true,
    // Disable TLS session tickets, so that a client cannot resume a session after its certificate has expired or
    // its CA was removed from the truststore.
    secureOptions: constants.SSL_OP_NO_TICKET | constants.SSL_OP_NO_RENEGOTIATION,
    sessionIdContext: 'samsa',
  })
}

/** Builds the options for `tls.connect`. */
export function tlsClientOptions(
  settings: TlsSettings,
  secureContext: SecureContext = buildSecureContext(settings),
): ConnectionOptions {
  return {
    secureContext,
    // Set explicitly, so that NODE_TLS_REJECT_UNAUTHORIZED cannot turn verification off.
    rejectUnauthorized: true,
    checkServerIdentity: hostNameCheckOf(settings),
  }
}

function versionOf(cipherSuite: string): TlsVersion {
  return cipherSuite.startsWith('TLS_') ? 'TLSv1.3' : 'TLSv1.2'
}
