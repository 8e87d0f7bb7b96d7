import type { KubeApi } from '../kube/api.ts'
import { secretKind } from '../kube/kinds.ts'
import { KubeError } from '../kube/kube-error.ts'
import type { Secret } from '../kube/objects.ts'
import { secretText } from '../kube/secret-data.ts'
import { SettingsError } from '../runtime/settings-error.ts'
import type { Variables } from '../runtime/settings.ts'

/** Strimzi's two operators have other variables for the same. */
export interface TlsSecretVariables {
  readonly namespace: string
  readonly trustedSecret: string
  readonly ownSecret: string
  readonly keyName: string
  readonly certificateName: string
}

/** By the keys of Kafka's client; `variable` is the one that a refusal names. */
export type PemTexts = ReadonlyMap<string, { readonly variable: string; readonly text: string }>

/** What the Secrets hold that the variables name. Rejects with `SettingsError`. */
export async function readTlsSecrets(
  api: KubeApi,
  variables: Variables,
  names: TlsSecretVariables,
  watchedNamespace: string,
): Promise<PemTexts> {
  const namespace = variables.namespace(names.namespace) ?? watchedNamespace
  const texts = new Map<string, { variable: string; text: string }>()
  const take = (key: string, variable: string, secret: Secret, what: string, text = ''): void => {
    if (text !== '') return void texts.set(key, { variable, text })
    throw new SettingsError(
      `the Secret ${namespace}/${secret.metadata.name}, which ${variable} names, has no ${what}.`,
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
    take(key, names.ownSecret, own, `${file}; ${variable} names another key`, secretText(own, file))
  }
  return texts
}

async function secretOf(
  api: KubeApi,
  variables: Variables,
  variable: string,
  namespace: string,
): Promise<Secret | undefined> {
  const name = variables.text(variable)
  if (name === undefined) return undefined
  const named = `the Secret ${namespace}/${name}, which ${variable} names,`
  const secret = await api.get(secretKind, { name, namespace }).catch((cause: unknown) => {
    if (!(cause instanceof KubeError)) throw cause
    throw new SettingsError(`${named} cannot be read: ${cause.message}`, { cause })
  })
  if (secret === undefined) throw new SettingsError(`${named} does not exist.`)
  return secret
}
