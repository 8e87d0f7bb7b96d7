/** Builds the data of a user's Secret, keeping existing credentials while they are valid. No I/O. */
import type { Random, TlsIdentity } from '@samsa/base'
import { issueCertificate, buildKeystore } from '@samsa/security/issuing'
import { isInWindow } from '../certificates/maintenance-window.ts'
import { createPassword } from '../certificates/password.ts'
import {
  parseCertificates,
  identityOf,
  isIssuedBy,
  keyTypeOf,
  ownCertificateOf,
} from '../certificates/pem.ts'
import { needsRenewal, lifetimeOf } from '../certificates/renewal.ts'
import type { Labels, Secret } from '../kube/objects.ts'
import { secretData, secretText } from '../kube/secret-data.ts'
import { annotation } from '../resources/labels.ts'
import type { KafkaUser } from '../resources/user.ts'
import { InvalidResourceError } from '../runtime/invalid-resource-error.ts'
import type { UserOperatorSettings } from '../runtime/settings-users.ts'
import { type ClientsCa, CLIENTS_CA_NOT_READY } from './clients-ca.ts'
import { jaasOf } from './jaas.ts'

export interface UserCertificateInput {
  readonly user: KafkaUser
  readonly live: Secret | undefined
  readonly ca: ClientsCa
  readonly settings: UserOperatorSettings
  readonly nowMs: number
  readonly random: Random
}

export function scramData(username: string, password: string): Labels {
  const jaas = jaasOf('SCRAM-SHA-512', username, password)
  return secretData({ password, 'sasl.jaas.config': jaas })
}

/** Builds the Secret data of a TLS user, issuing a certificate if needed. Throws `InvalidResourceError`. */
export function certificateData(input: UserCertificateInput): Labels {
  const { user, live, ca, settings, nowMs, random } = input
  const { validityDays = settings.validityDays, renewalDays = settings.renewalDays } =
    user.spec?.authentication ?? {}
  const lifetime = lifetimeOf({ validityDays, renewalDays }, 'spec.authentication')
  const kept = identityOf(
    secretText(live, 'user.key'),
    parseCertificates(secretText(live, 'user.crt')),
  )
  if (!ca.isTrusted) {
    if (kept !== undefined) return live!.data!
    throw new InvalidResourceError(
      'The clients CA has changed. The certificate will be issued once all brokers have been restarted to trust the new CA.',
      CLIENTS_CA_NOT_READY,
    )
  }
  const renewal = { ...lifetime, nowMs, isInWindow: isInWindow(settings.maintenanceWindows, nowMs) }
  const isKept =
    kept !== undefined &&
    live?.metadata.annotations?.[annotation.forceRenew] !== 'true' &&
    // Strimzi copies the CA's file as it is, which may have a whole chain or other line ends.
    parseCertificates(secretText(live, 'ca.crt')).some(({ raw }) =>
      raw.equals(ca.certificate.raw),
    ) &&
    isIssuedBy(ownCertificateOf(kept), ca.certificate) &&
    !needsRenewal(ownCertificateOf(kept), renewal)
  const { key, chain } = isKept ? kept : issue(input, validityDays)
  const data = secretData({
    'ca.crt': isKept ? secretText(live, 'ca.crt')! : String(ca.certificate),
    'user.crt': chain[0]!,
    'user.key': key,
  })
  if (!settings.generatesPkcs12) return data
  const password = secretText(live, 'user.password')
  const store = live?.data?.['user.p12']
  if (isKept && password && store) {
    return { ...data, 'user.p12': store, ...secretData({ 'user.password': password }) }
  }
  // Keep the keystore password across renewals, because applications often store a copy of it.
  const next = password || createPassword(random)
  const identity = { key, chain: [chain[0]!, ...ca.identity.chain] }
  const made = buildKeystore(identity, user.metadata.name, next)
  return { ...data, ...secretData({ 'user.p12': made, 'user.password': next }) }
}

function issue({ user, ca, nowMs }: UserCertificateInput, days: number): TlsIdentity {
  try {
    const subject = { CN: user.metadata.name }
    const keyType = keyTypeOf(ca.certificate)
    return issueCertificate(ca.identity, { subject, usages: ['client'], nowMs, days, keyType })
  } catch (error) {
    if (!(error instanceof RangeError)) throw error
    throw new InvalidResourceError(
      `Cannot issue a certificate: ${error.message}. Check spec.authentication and the clients CA.`,
    )
  }
}
