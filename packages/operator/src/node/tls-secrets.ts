import type { KubeApi } from '../kube/api.ts'
import { secretKind } from '../kube/kinds.ts'
import { KubeError } from '../kube/kube-error.ts'
import type { Secret } from '../kube/objects.ts'
import { secretText } from '../kube/secret-data.ts'
import { SettingsError } from '../runtime/settings-error.ts'
import type { EnvironmentReader } from '../runtime/settings.ts'

/** Names of the variables that refer to TLS Secrets. They differ between Strimzi's Topic Operator and User Operator. */
export interface TlsSecretVariables {
  readonly namespace: string
  readonly trustedSecret: string
  readonly ownSecret: string
  readonly keyName: string
  readonly certificateName: string
}

/** PEM contents, keyed by Kafka client config key, each with the environment variable to name in error messages. */
export type PemTexts = ReadonlyMap<string, { readonly variable: string; readonly text: string }>

/** Reads the TLS Secrets that the environment variables refer to. Rejects with `SettingsError`. */
export async function readTlsSecrets(
  api: KubeApi,
  variables: EnvironmentReader,
  names: TlsSecretVariables,
  watchedNamespace: string,
): Promise<PemTexts> {
  const namespace = variables.namespace(names.namespace) ?? watchedNamespace
  const texts = new Map<string, { variable: string; text: string }>()
  const take = (key: string, variable: string, secret: Secret, what: string, text = ''): void => {
    if (text !== '') return void texts.set(key, { variable, text })
    throw new SettingsError(
      `Secret ${namespace}/${secret.metadata.name}, referenced by ${variable}, has no ${what}.`,
    )
  }
  const trusted = await secretOf(api, variables, names.trustedSecret, namespace)
  if (trusted !== undefined) {
    const files = Object.keys(trusted.data ?? {}).filter((file) => file.endsWith('.crt'))
    const text = files.map((file) => secretText(trusted, file)).join('\n')
    take('ssl.truststore.certificates', names.trustedSecret, trusted, 'key that ends in .crt', text)
  }
  const own = await secretOf(api, variables, names.ownSecret, namespace)
  if (own === undefined) return texts
  for (const [key, variable, usual] of [
    ['ssl.keystore.key', names.keyName, 'entity-operator.key'],
    ['ssl.keystore.certificate.chain', names.certificateName, 'entity-operator.crt'],
  ] as const) {
    const file = variables.text(variable) ?? usual
    take(
      key,
      names.ownSecret,
      own,
      `${file}; set ${variable} to use another key`,
      secretText(own, file),
    )
  }
  return texts
}

async function secretOf(
  api: KubeApi,
  variables: EnvironmentReader,
  variable: string,
  namespace: string,
): Promise<Secret | undefined> {
  const name = variables.text(variable)
  if (name === undefined) return undefined
  const named = `Secret ${namespace}/${name}, referenced by ${variable},`
  const secret = await api.get(secretKind, { name, namespace }).catch((cause: unknown) => {
    if (!(cause instanceof KubeError)) throw cause
    throw new SettingsError(`${named} cannot be read: ${cause.message}`, { cause })
  })
  if (secret === undefined) throw new SettingsError(`${named} does not exist.`)
  return secret
}
