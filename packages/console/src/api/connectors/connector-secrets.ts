/** Apache's workers return a connector's secrets in its config and traces, so the console hides them itself. */
import { createSecretHider, findEmbeddedSecrets, hasSecretName } from '@samsa/base/config-secrets'
import type { OperationContext } from '../frame/operation.ts'
import { sendToConnect } from '../services/connect-access.ts'
import { encodeName, ignoreStatuses } from '../services/service-http.ts'
import type { ConfigProperty } from './types.ts'

const DEFINITIONS_MS_MAX = 60_000
const ONLY_PLACEHOLDER = /^\$\{[^{}:]*:[^{}]*\}$/
/** The keys that name a plug-in. The match is the prefix of that plug-in's own keys. */
const PLUGIN_KEY = /^(key|value|header)\.converter$|^(transforms|predicates)\..+(?=\.type$)/

export type Properties = Readonly<Record<string, string | null>>

export interface ConnectorSecrets {
  readonly maskedConfig: readonly ConfigProperty[]
  readonly hide: (text: string) => string
}

/** Whether a value is what a worker shows in place of a secret. */
export function isMask(value: string | null): boolean {
  return /^\*{8,}$/.test(value ?? '')
}

export async function findSecrets(
  context: OperationContext,
  config: Properties,
): Promise<ConnectorSecrets> {
  const declared = new Set<string>()
  for (const [key, plugin] of Object.entries(config)) {
    const prefix = key === 'connector.class' ? '' : PLUGIN_KEY.exec(key)?.[0].concat('.')
    if (prefix === undefined || !plugin?.trim()) continue
    for (const name of await listPasswordKeys(context, plugin.trim())) declared.add(prefix + name)
  }
  const isSecretKey = (key: string): boolean => hasSecretName(key) || declared.has(key)
  const maskedConfig = Object.entries(config).flatMap(([key, value]) => {
    if (value === null) return []
    const isSecret = isSecretKey(key) || isMask(value) || findEmbeddedSecrets(key, value).length > 0
    // A placeholder only says where a secret is.
    return { key, value: isSecret && value !== '' && !ONLY_PLACEHOLDER.test(value) ? null : value }
  })
  return {
    maskedConfig: maskedConfig.sort((one, other) => (one.key < other.key ? -1 : 1)),
    hide: createSecretHider(config, isSecretKey),
  }
}

/** Returns none for a plug-in that is not installed, and from a worker before Kafka 3.2. */
function listPasswordKeys(context: OperationContext, plugin: string): Promise<readonly string[]> {
  return context.kafka.cached(`password keys ${plugin}`, DEFINITIONS_MS_MAX, async () => {
    const path = `/connector-plugins/${encodeName(plugin)}/config`
    const found = await sendToConnect(context, { path }).catch(ignoreStatuses(400, 404, 405))
    const definitions = (found ?? []) as readonly { name: string; type: string }[]
    return definitions.filter(({ type }) => type === 'PASSWORD').map(({ name }) => name)
  })
}
