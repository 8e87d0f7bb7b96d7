import { isInWindow } from '../certificates/maintenance-window.ts'
import { excludedLabelsDefault } from '../model/settings.ts'
import { RefusedResourceError } from './refused-resource-error.ts'
import { readResyncMs, type Variables } from './settings.ts'

export interface ClientsAuthoritySettings {
  readonly namespace: string
  /** Undefined where no authority is named: users of the type tls are refused then. */
  readonly secrets: { readonly certificate: string; readonly key: string } | undefined
  /** The generation of its certificate that the brokers trust. Undefined: any. */
  readonly trustedGeneration: number | undefined
}

export interface UserOperatorSettings {
  readonly namespace: string
  /** A label selector; all KafkaUsers of the namespace where absent. */
  readonly labels: string | undefined
  readonly resyncMs: number
  readonly secretPrefix: string
  /** Labels of a KafkaUser that its Secret does not inherit. */
  readonly excludedLabels: RegExp
  readonly authority: ClientsAuthoritySettings
  readonly validityDays: number
  readonly renewalDays: number
  readonly maintenanceWindows: readonly string[]
  readonly makesPkcs12: boolean
  readonly managesAcls: boolean
  /** Users that keep what they have in Kafka without a KafkaUser. */
  readonly ignoredUsers: RegExp | undefined
  /** The operator's own login, which it must not remove either. */
  readonly ownUser?: string | undefined
}

/** From the variables of Strimzi's User Operator. Throws `SettingsError`. */
export function readUserSettings(variables: Variables, home: string): UserOperatorSettings {
  const namespace = variables.namespace('STRIMZI_NAMESPACE') ?? home
  const validityDays = wholeNumber(variables, 'STRIMZI_CA_VALIDITY') ?? 365
  const renewalDays = wholeNumber(variables, 'STRIMZI_CA_RENEWAL') ?? 30
  if (renewalDays >= validityDays) {
    variables.refuse('STRIMZI_CA_VALIDITY', `more days than STRIMZI_CA_RENEWAL, ${renewalDays}`)
  }
  return {
    namespace,
    labels: variables.selector('STRIMZI_LABELS'),
    resyncMs: readResyncMs(variables),
    secretPrefix: variables.text('STRIMZI_SECRET_PREFIX') ?? '',
    excludedLabels: variables.pattern('STRIMZI_LABELS_EXCLUSION_PATTERN') ?? excludedLabelsDefault,
    authority: authorityOf(variables, namespace),
    validityDays,
    renewalDays,
    maintenanceWindows: windowsOf(variables, 'STRIMZI_MAINTENANCE_TIME_WINDOWS'),
    makesPkcs12: variables.flag('STRIMZI_PKCS12_KEYSTORE_GENERATION', true),
    managesAcls: variables.flag('STRIMZI_ACLS_ADMIN_API_SUPPORTED', true),
    ignoredUsers: variables.pattern('STRIMZI_IGNORED_USERS_PATTERN'),
  }
}

function authorityOf(variables: Variables, namespace: string): ClientsAuthoritySettings {
  const certificate = variables.text('STRIMZI_CA_CERT_NAME')
  const key = variables.text('STRIMZI_CA_KEY_NAME')
  return {
    namespace: variables.namespace('STRIMZI_CA_NAMESPACE') ?? namespace,
    secrets: certificate === undefined || key === undefined ? undefined : { certificate, key },
    trustedGeneration: wholeNumber(variables, 'SAMSA_CLIENTS_CA_GENERATION'),
  }
}

function wholeNumber(variables: Variables, name: string): number | undefined {
  const text = variables.text(name)
  if (text === undefined) return undefined
  return /^\d{1,9}$/.test(text) ? Number(text) : variables.refuse(name, 'a whole number')
}

function windowsOf(variables: Variables, name: string): string[] {
  const windows = (variables.text(name) ?? '').split(';').filter((one) => one.trim() !== '')
  try {
    isInWindow(windows, 0)
    return windows
  } catch (error) {
    if (!(error instanceof RefusedResourceError)) throw error
    return variables.refuse(name, 'cron expressions such as * * 0-1 ? * SUN, with ; between them')
  }
}
