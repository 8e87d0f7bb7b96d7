import type { X509Certificate } from 'node:crypto'
import { isoTime, type TlsIdentity } from '@samsa/base'
import type { Secret } from '../kube/objects.ts'
import { secretText } from '../kube/secret-data.ts'
import type { AuthorityRole } from '../model/names.ts'
import { certificatesOf, expiryMsOf } from './pem.ts'

export interface Authority {
  readonly role: AuthorityRole
  /** Undefined for a user's own clients authority without a key: it is only trusted. */
  readonly identity: TlsIdentity | undefined
  /** Those above an intermediate are not trusted: they would let in whatever else they have signed. */
  readonly certificate: X509Certificate
  /** Of earlier keys, still trusted. */
  readonly retired: readonly X509Certificate[]
  /** Those of them that the user's own Secret lists: they stay when the nodes no longer need them. */
  readonly listed: readonly X509Certificate[]
  readonly keyGeneration: number
  readonly certGeneration: number
}

/** The current certificate first. */
export function trustedOf({ certificate, retired }: Authority): string[] {
  return [certificate, ...retired].map(String)
}

export function generationOf(secret: Secret | undefined, name: string): number | undefined {
  const text = secret?.metadata.annotations?.[name] ?? ''
  return /^\d{1,9}$/.test(text) ? Number(text) : undefined
}

/** Of the files beside `ca.crt`. */
export function retiredIn(secret: Secret | undefined): X509Certificate[] {
  return Object.keys(secret?.data ?? {})
    .filter((key) => key.endsWith('.crt') && key !== 'ca.crt')
    .flatMap((key) => certificatesOf(secretText(secret, key)).slice(0, 1))
}

/** By Strimzi's names: the time of the expiry, and a digit where two have the same. */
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
