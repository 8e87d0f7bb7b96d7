import type { TlsSettings, TlsVersion } from '@samsa/base'
import type { TlsRole } from '../der/x509.ts'
import type { SecurityProperties } from '../security-properties.ts'
import { choiceOf, invalid, listOf } from './values.ts'

const VERSIONS: readonly TlsVersion[] = ['TLSv1.2', 'TLSv1.3']
/** Old TLS versions that many configs still list. They are ignored, as Java also disables them. */
const OLD_VERSIONS = ['TLSv1.1', 'TLSv1', 'SSLv3', 'SSLv2Hello']

const TLS13_SUITE = /^TLS_(AES_128_GCM_SHA256|AES_256_GCM_SHA384|CHACHA20_POLY1305_SHA256)$/
const TLS12_SUITE =
  /^TLS_((ECDHE_ECDSA|ECDHE_RSA|RSA)_WITH_AES_(128_(GCM_SHA256|CBC_SHA|CBC_SHA256)|256_(GCM_SHA384|CBC_SHA))|ECDHE_(ECDSA|RSA)_WITH_(AES_256_CBC_SHA384|CHACHA20_POLY1305_SHA256)|RSA_WITH_AES_256_CBC_SHA256)$/
/**
 * Cipher suites that Java knows and Samsa does not offer. They are ignored in `ssl.cipher.suites`, which is safe
 * because no other suite is enabled in their place.
 */
const OLD_SUITE =
  /^(TLS|SSL)_((DHE?|ECDH)_\w+_WITH_\w+|\w+_WITH_(3DES|DES|DES40|RC4|NULL)_\w+|EMPTY_RENEGOTIATION_INFO_SCSV)$/

/** As in Java, a TLS version is disabled if the cipher suite list has no suite for it. */
export function readProtocols(
  properties: SecurityProperties,
  role: TlsRole,
): Pick<TlsSettings, 'versions' | 'cipherSuites'> {
  const key = 'ssl.cipher.suites'
  const enabled = readVersions(properties, role)
  const names = listOf(properties, key)
  if (names.length === 0) return { versions: enabled, cipherSuites: [] }
  const unknown = names.find((name) => versionOf(name) === undefined && !OLD_SUITE.test(name))
  if (unknown !== undefined) {
    throw invalid(
      properties,
      key,
      `unknown cipher suite "${unknown}": use Java's names, such as TLS_AES_128_GCM_SHA256 or TLS_ECDHE_RSA_WITH_AES_128_GCM_SHA256`,
    )
  }
  const usable = names.filter((name) => enabled.some((version) => version === versionOf(name)))
  if (usable.length === 0)
    throw invalid(
      properties,
      key,
      `none of these cipher suites is supported with ${enabled.join(' or ')}: add a supported one, or remove the list`,
    )
  return {
    versions: enabled.filter((version) => usable.some((name) => versionOf(name) === version)),
    cipherSuites: usable.map(openSslName),
  }
}

function readVersions(properties: SecurityProperties, role: TlsRole): readonly TlsVersion[] {
  const key = 'ssl.enabled.protocols'
  const listed = listOf(properties, key)
  const unknown = listed.find((name) => ![...VERSIONS, ...OLD_VERSIONS].includes(name))
  if (unknown !== undefined)
    throw invalid(properties, key, `unknown TLS version "${unknown}": use TLSv1.2, TLSv1.3 or both`)
  const versions = VERSIONS.filter((version) => listed.length === 0 || listed.includes(version))
  if (versions.length === 0)
    throw invalid(
      properties,
      key,
      'versions before TLSv1.2 are not supported: add TLSv1.2 or TLSv1.3',
    )
  // In Java, `ssl.protocol` caps the version that a client offers and does not affect servers.
  const protocol = choiceOf(properties, 'ssl.protocol', ['TLSv1.3', 'TLSv1.2', 'TLS', 'SSL'])
  if (role === 'client' && protocol === 'TLSv1.2' && versions.includes(protocol)) return [protocol]
  return versions
}

function versionOf(suite: string): TlsVersion | undefined {
  if (TLS13_SUITE.test(suite)) return 'TLSv1.3'
  return TLS12_SUITE.test(suite) ? 'TLSv1.2' : undefined
}

function openSslName(suite: string): string {
  if (TLS13_SUITE.test(suite)) return suite
  return suite
    .replace(/^TLS_(RSA_)?|WITH_|CBC_|(?<=AES)_|(?<=POLY1305)_SHA256/g, '')
    .replaceAll('_', '-')
}
