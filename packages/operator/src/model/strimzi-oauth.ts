/**
 * Strimzi's OAuth library is configured either by fields of type `oauth` or by `oauth.*` JAAS options under type
 * `custom`. This file turns the options into the fields, so that the rest of the operator knows one spelling.
 */
import { failure, type Result, success } from '@samsa/base'
import {
  type JaasEntry,
  loginModules,
  parseJaasValue,
  SecurityConfigError,
  writeOwnOptions,
} from '@samsa/security'
import type { Labels } from '../kube/objects.ts'
import type { Property } from './properties.ts'

export const VALIDATOR_HANDLER =
  'io.strimzi.kafka.oauth.server.JaasServerOauthValidatorCallbackHandler'
export const LOGIN_HANDLER = 'io.strimzi.kafka.oauth.client.JaasClientOauthLoginCallbackHandler'
export const PRINCIPAL_BUILDER = 'io.strimzi.kafka.oauth.server.OAuthKafkaPrincipalBuilder'

/** A config that names a file in this directory needs the ServiceAccount's token, as for an OAuth login. */
export const API_TOKEN_DIRECTORY = '/run/secrets/kubernetes.io/serviceaccount'

/** How a broker or client connects to the OAuth provider. */
export interface ProviderConnection {
  readonly connectTimeoutSeconds?: number
  readonly readTimeoutSeconds?: number
  readonly disableTlsHostnameVerification?: boolean
  /** The `ssl.truststore.*` options for Samsa's login module. */
  readonly truststore?: Labels
}

/** The field for each JAAS option, by the option's name after `oauth.`. Null for an option that needs no effect. */
export type OptionTable = Readonly<
  Record<string, readonly [field: string, type: 'text' | 'number' | 'flag'] | null>
>

/** The options that brokers and clients share. */
export const connectionOptions: OptionTable = {
  'connect.timeout.seconds': ['connectTimeoutSeconds', 'number'],
  'read.timeout.seconds': ['readTimeoutSeconds', 'number'],
  'access.token.is.jwt': ['accessTokenIsJwt', 'flag'],
  'client.id': ['clientId', 'text'],
  ...withoutEffect(
    'config.id enable.metrics http.retries http.retry.pause.millis ssl.secure.random.implementation',
  ),
}

const TLS_OPTION =
  /^oauth\.ssl\.(truststore\.(type|location|password|certificates)|endpoint\.identification\.algorithm)$/

export function withoutEffect(names: string): OptionTable {
  return Object.fromEntries(names.split(/\s+/).map((name) => [name, null]))
}

/**
 * Returns the fields that a JAAS config sets, or a problem, worded to follow the config's name. `Model` must have
 * the table's fields and types. Options with `ownPrefix` are left to the caller.
 */
export function readOauthOptions<Model extends ProviderConnection>(
  jaas: string,
  table: OptionTable,
  ownPrefix?: string,
): Result<{ readonly fields: Model; readonly own: Labels }, string> {
  const entry = parseEntry(jaas)
  if (!entry.ok) return entry
  const { options } = entry.value
  const fields: Record<string, unknown> = { ...readTlsOptions(options) }
  const own: [string, string][] = []
  for (const [option, text] of options) {
    if (!option.startsWith('oauth.') || TLS_OPTION.test(option)) continue
    if (ownPrefix !== undefined && option.startsWith(ownPrefix)) {
      own.push([option.slice(ownPrefix.length), text])
      continue
    }
    const name = option.slice('oauth.'.length)
    // An unknown option may be a check, so it cannot be ignored.
    if (!Object.hasOwn(table, name)) return failure(`has the unsupported option ${option}`)
    if (!table[name]) continue
    const [field, type] = table[name]
    fields[field] = type === 'text' ? text : type === 'flag' ? parseFlag(text) : parseWhole(text)
    if (fields[field] === undefined)
      return failure(
        `has an invalid value: it needs ${type === 'flag' ? 'true or false' : 'a whole number'} for ${option}`,
      )
  }
  return success({ fields: fields as Model, own: Object.fromEntries(own) })
}

/** The JAAS option that sets a field, for error messages. */
export function optionOfField(table: OptionTable, field: string): string {
  const name = Object.keys(table).find((option) => table[option]?.[0] === field)
  return name === undefined ? field : `oauth.${name}`
}

function parseEntry(jaas: string): Result<JaasEntry, string> {
  const form = `must have the form ${loginModules.OAUTHBEARER} required oauth.NAME="VALUE";`
  if (/^\s*(\$|$)/.test(jaas)) return failure(`${form} with placeholders only inside the values`)
  try {
    const entry = parseJaasValue(jaas, 'JAAS')
    return entry.module === loginModules.OAUTHBEARER ? success(entry) : failure(form)
  } catch (error) {
    if (!(error instanceof SecurityConfigError)) throw error
    return failure(`has ${error.message.replace(/^JAAS: |\.$/g, '')}`)
  }
}

function parseFlag(text: string): boolean | undefined {
  if (/^(true|yes|y|1)$/i.test(text)) return true
  return /^(false|no|n|0)$/i.test(text) ? false : undefined
}

const parseWhole = (text: string): number | undefined =>
  /^\d{1,9}$/.test(text) ? Number(text) : undefined

function readTlsOptions(options: JaasEntry['options']): ProviderConnection {
  const given = (name: string): string | undefined => options.get(`oauth.ssl.truststore.${name}`)
  const isPem = given('type')?.toUpperCase() === 'PEM'
  // The library prefers the certificates to the file, and reads a password only for a key store.
  const source = isPem && given('certificates') !== undefined ? 'certificates' : 'location'
  const names = given(source) === undefined ? [] : ['type', source, ...(isPem ? [] : ['password'])]
  const set = names.filter((name) => given(name) !== undefined)
  return {
    truststore: Object.fromEntries(set.map((name) => [`ssl.truststore.${name}`, given(name)!])),
    disableTlsHostnameVerification:
      options.get('oauth.ssl.endpoint.identification.algorithm') === '',
  }
}

/** Builds the options of Samsa's login module with which it connects to the provider at `url`. */
export function buildConnectionOptions(connection: ProviderConnection, url: string): Labels {
  const skipsHostName = connection.disableTlsHostnameVerification === true
  return {
    ...connection.truststore,
    ...(skipsHostName && { 'ssl.endpoint.identification.algorithm': '' }),
    ...writeOwnOptions({ 'insecure.provider': skipsHostName || url.startsWith('http:') }),
  }
}

export function buildTimeoutProperties(connection: ProviderConnection): Property[] {
  const timeouts = {
    connect: connection.connectTimeoutSeconds,
    read: connection.readTimeoutSeconds,
  }
  return Object.entries(timeouts).flatMap(([name, seconds = 0]): Property[] =>
    seconds > 0 ? [[`sasl.login.${name}.timeout.ms`, String(seconds * 1000)]] : [],
  )
}

export const pemTruststore = (path: string): Labels => ({
  'ssl.truststore.type': 'PEM',
  'ssl.truststore.location': path,
})
