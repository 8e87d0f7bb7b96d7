import type { TlsSettings } from '@samsa/base'
import type { TlsRole } from '../der/x509.ts'
import type { SecurityProperties } from '../security-properties.ts'
import { quotedName, whyOutOfDate } from './certificate.ts'
import { chooseIdentity } from './identity.ts'
import { createPeerRules } from './peer-rules.ts'
import { readProtocols } from './protocols.ts'
import { type TlsSources, withStore } from './stores/open-store.ts'
import { type Store, StoreError } from './stores/store.ts'
import { choiceOf, invalid, textOf } from './values.ts'

/** Config keys that select Java implementations, each with the values that are equivalent to Java's default. */
const javaChoices: Readonly<Record<string, readonly string[]>> = {
  'ssl.engine.factory.class': ['org.apache.kafka.common.security.ssl.DefaultSslEngineFactory'],
  'ssl.provider': ['SunJSSE'],
  'ssl.keymanager.algorithm': ['SunX509', 'NewSunX509', 'PKIX'],
  'ssl.trustmanager.algorithm': ['PKIX', 'SunPKIX', 'SunX509', 'X509', 'X.509'],
  'ssl.secure.random.implementation': [
    'NativePRNG',
    'NativePRNGBlocking',
    'NativePRNGNonBlocking',
    'DRBG',
    'SHA1PRNG',
  ],
}

/** Reads the TLS settings of a client or server from Kafka's `ssl.*` properties. Rejects with `SecurityConfigError`. */
export async function readTlsSettings(
  properties: SecurityProperties,
  role: TlsRole,
  sources: TlsSources,
): Promise<TlsSettings> {
  for (const [key, choices] of Object.entries(javaChoices)) choiceOf(properties, key, choices)
  const protocols = readProtocols(properties, role)
  const clientAuth =
    role === 'server'
      ? choiceOf(properties, 'ssl.client.auth', ['required', 'requested', 'none'])
      : undefined
  const checksHostName = role === 'client' && readHostNameCheck(properties)
  const storePassword = properties.get('ssl.keystore.password')?.trim()
  const identity = await withStore(properties, 'keystore', sources, (store) => {
    if (
      storePassword === undefined &&
      textOf(properties, 'ssl.keystore.type')?.toUpperCase() !== 'PEM'
    ) {
      throw new StoreError('password', 'is encrypted: set its password')
    }
    return chooseIdentity(
      store,
      textOf(properties, 'ssl.key.password') ?? storePassword,
      role,
      sources.nowMs,
    )
  })
  if (role === 'server' && identity === undefined) {
    throw invalid(
      properties,
      'ssl.keystore.location',
      'a TLS listener needs a key and a certificate: set this config, or both ssl.keystore.key and ssl.keystore.certificate.chain',
    )
  }
  const checksPeers = role === 'client' || (clientAuth ?? 'none') !== 'none'
  const trusted = await withStore(properties, 'truststore', sources, (store) => {
    if (checksPeers) checkUsable(store, sources.nowMs)
    return store.trusted
  })
  const trustedPems = trusted && [...new Set(trusted.map(String))]
  return {
    identity,
    trusted: trustedPems,
    ...protocols,
    clientAuth: clientAuth ?? 'none',
    checksHostName,
    peerRules: createPeerRules(trustedPems, role === 'server' ? 'client' : 'server'),
  }
}

function readHostNameCheck(properties: SecurityProperties): boolean {
  const key = 'ssl.endpoint.identification.algorithm'
  const text = properties.get(key)?.trim() ?? 'https'
  if (/^(https|ldaps?|)$/i.test(text)) return text !== ''
  throw invalid(
    properties,
    key,
    `unknown endpoint identification algorithm ${JSON.stringify(text)}: use https, or leave the value empty to disable host name verification`,
  )
}

/** CA bundles often contain expired certificates, so one valid certificate is enough. */
function checkUsable({ trusted }: Store, nowMs: number): void {
  const [first] = trusted
  if (first === undefined) throw new StoreError('certificates', 'contains no trusted certificate')
  if (trusted.some((certificate) => whyOutOfDate(certificate, nowMs) === undefined)) return
  throw new StoreError(
    'certificates',
    `contains no valid certificate: ${quotedName(first)} ${whyOutOfDate(first, nowMs)}`,
  )
}
