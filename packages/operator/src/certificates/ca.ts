import type { X509Certificate } from 'node:crypto'
import { isoTime, type TlsIdentity } from '@samsa/base'
import type { Secret } from '../kube/objects.ts'
import { secretText } from '../kube/secret-data.ts'
import type { CaRole } from '../model/names.ts'
import { parseCertificates, expiryMsOf } from './pem.ts'

export interface ClusterCa {
  readonly role: CaRole
  /**
   * The CA's key and certificate chain. Undefined for a user-provided clients CA without a key, which is trusted
   * but cannot issue certificates.
   */
  readonly identity: TlsIdentity | undefined
  /**
   * The CA's own certificate. If this is an intermediate CA, the CAs above it are not trusted, because that would
   * also admit every other certificate that they have signed.
   */
  readonly certificate: X509Certificate
  /** Certificates of the CA's earlier keys that are still trusted. */
  readonly retired: readonly X509Certificate[]
  /**
   * Old CA certificates that are still in the user-provided CA Secret. They stay trusted even when no Kafka node
   * needs them any more.
   */
  readonly listed: readonly X509Certificate[]
  readonly keyGeneration: number
  readonly certGeneration: number
}

/** Returns all trusted certificates of a CA as PEM, the current one first. */
export function trustedOf({ certificate, retired }: ClusterCa): string[] {
  return [certificate, ...retired].map(String)
}

export function generationOf(secret: Secret | undefined, name: string): number | undefined {
  const text = secret?.metadata.annotations?.[name] ?? ''
  return /^\d{1,9}$/.test(text) ? Number(text) : undefined
}

/** Reads the retired CA certificates from a Secret: all `.crt` entries other than `ca.crt`. */
export function retiredIn(secret: Secret | undefined): X509Certificate[] {
  return Object.keys(secret?.data ?? {})
    .filter((key) => key.endsWith('.crt') && key !== 'ca.crt')
    .flatMap((key) => parseCertificates(secretText(secret, key)).slice(0, 1))
}

/** Names retired certificates as Strimzi does: by expiry time, with a digit added if two expire together. */
export function retiredFiles(retired: readonly X509Certificate[]): Map<string, string> {
  const files = new Map<string, string>()
  for (const certificate of retired) {
    const name = `ca-${isoTime(expiryMsOf(certificate)).slice(0, 19).replaceAll(':', '-')}Z`
    files.set(
      files.has(`${name}.crt`) ? `${name}${files.size}.crt` : `${name}.crt`,
      String(certificate),
    )
  }
  return files
}
