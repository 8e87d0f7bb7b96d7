/** Listener authentication of type `custom`, whose `listenerConfig` contains Kafka config keys. */
import { loadStaticConfig } from '@samsa/config'
import { ALLOWED_URLS_KEY } from '@samsa/security'
import type { KafkaListener } from '../resources/kafka.ts'
import { HANDLER_KEY, JAAS_KEY, NO_PLAIN, oauthOf } from './oauth-listener.ts'
import { buildOauthProperties } from './oauth-properties.ts'
import type { Warn } from './plan.ts'
import { propertiesText, type Property } from './properties.ts'
import { LOGIN_HANDLER, PRINCIPAL_BUILDER, VALIDATOR_HANDLER } from './strimzi-oauth.ts'

const JWKS_URL_KEY = 'sasl.oauthbearer.jwks.endpoint.url'
const CLIENT_AUTH_KEY = 'ssl.client.auth'
const PLACEHOLDER = /\$\{[^{}]*:[^{}]*\}/g
const TRIAL_PREFIX = 'listener.name.trial.'

/** Strimzi's classes that add nothing to what the brokers do anyway, by `listenerConfig` key. */
const NEEDLESS_CLASSES: ReadonlyMap<string, string> = new Map([
  ['principal.builder.class', PRINCIPAL_BUILDER],
  ['oauthbearer.sasl.login.callback.handler.class', LOGIN_HANDLER],
  [HANDLER_KEY, VALIDATOR_HANDLER],
])

const isNeedlessClass = (key: string, value: unknown): boolean =>
  typeof value === 'string' && NEEDLESS_CLASSES.get(key) === value.trim()

export function protocolOf(listener: KafkaListener): string {
  return `${usesSasl(listener) ? 'SASL_' : ''}${listener.tls ? 'SSL' : 'PLAINTEXT'}`
}

function usesSasl({ authentication }: KafkaListener): boolean {
  const { sasl = false, type } = authentication ?? {}
  return type === 'scram-sha-512' || type === 'oauth' || (type === 'custom' && sasl)
}

/** Returns the settings for authentication of type `custom` or `oauth`, without the listener prefix. */
export function customProperties(listener: KafkaListener): Property[] {
  const oauth = oauthOf(listener)
  const mechanisms: Property[] =
    listener.authentication?.type === 'oauth' ? [['sasl.enabled.mechanisms', 'OAUTHBEARER']] : []
  return [...mechanisms, ...keptProperties(listener), ...(oauth ? buildOauthProperties(oauth) : [])]
}

/**
 * Returns the `listenerConfig` entries that the brokers get unchanged, sorted. Keystore settings are dropped, because
 * the operator sets the certificate. Strimzi's OAuth handler does not read Kafka's own OAuth settings.
 */
function keptProperties(listener: KafkaListener): Property[] {
  const isTranslated = oauthOf(listener) !== undefined
  return Object.entries(listenerConfigOf(listener))
    .filter(([key, value]) => !key.startsWith('ssl.keystore.') && !isNeedlessClass(key, value))
    .filter(([key]) => !isTranslated || !(key === JAAS_KEY || key.includes('sasl.oauthbearer.')))
    .map(([key, value]): Property => [key, [value].flat().join(',')])
    .sort(([one], [other]) => (one < other ? -1 : 1))
}

function listenerConfigOf({ authentication }: KafkaListener): Readonly<Record<string, unknown>> {
  return (authentication?.type === 'custom' && authentication.listenerConfig) || {}
}

/**
 * Adds the configured OAuth URLs to the node's allow list. The author of the `Kafka` resource is trusted to choose
 * them.
 */
export function allowedUrlProperties(properties: readonly Property[]): Property[] {
  const urls = properties.filter(([key]) => /\boauthbearer\.\w+\.endpoint\.url$/.test(key))
  if (urls.length === 0) return []
  return [[ALLOWED_URLS_KEY, [...new Set(urls.map(([, url]) => url.trim()))].join(',')]]
}

/**
 * Validates a listener's `custom` authentication. If it would stop a node from starting or have no effect, returns
 * the reason, worded to follow the listener's name in an error message.
 */
export function customFaultOf(listener: KafkaListener, warn: Warn): string | undefined {
  if (listener.authentication?.type !== 'custom') return undefined
  const given = listenerConfigOf(listener)
  const nested = Object.keys(given).find((key) =>
    [given[key]].flat().some((value) => typeof value === 'object'),
  )
  if (nested !== undefined)
    return `has an invalid value: it needs a string, number or boolean for ${nested}`
  const properties = customProperties(listener)
  const foreign = properties.find(
    ([key, value]) => key.endsWith('.class') && !/^\s*(org\.apache\.kafka\.|$)/.test(value),
  )
  if (foreign?.[1].includes('OauthOverPlain')) return `sets ${foreign[0]}, but ${NO_PLAIN}`
  if (foreign !== undefined) {
    return (
      `sets ${foreign[0]} to a class that is not built into Kafka, but Samsa cannot load Java classes: use ` +
      `PLAIN or SCRAM without it; for OAuth, set ${HANDLER_KEY} to ${VALIDATOR_HANDLER}`
    )
  }
  const jaas = properties.find(([key]) => key === JAAS_KEY)?.[1] ?? ''
  const hasKeys = properties.some(
    ([key, url]) => key.replace(/^oauthbearer\./, '') === JWKS_URL_KEY && url.trim() !== '',
  )
  // Without Strimzi's handler these options would be ignored, and the listener could accept unsigned tokens.
  if (!hasKeys && /\soauth\.(jwks|introspection)\.endpoint\.uri\s*=/.test(jaas))
    return `has oauth.* options in ${JAAS_KEY}, so it needs ${HANDLER_KEY}: ${VALIDATOR_HANDLER}`
  const idleLogin = describeIdleLogin(listener, properties, hasKeys)
  if (idleLogin !== undefined) return idleLogin
  const { faults, idle } = tryOnNode(listener, properties)
  if (faults.length > 0) {
    return `has an invalid listenerConfig. ${faults.join(' ').replace(/\.$/, '')}`
  }
  const kept = new Map(keptProperties(listener))
  const ignored = Object.keys(given).filter((key) =>
    kept.has(key) ? idle.includes(key) : key !== JAAS_KEY && !isNeedlessClass(key, given[key]),
  )
  if (ignored.length > 0) {
    warn({
      reason: 'IgnoredListenerConfiguration',
      message: `These listenerConfig keys of listener ${listener.name} have no effect and can be removed: ${ignored.join(', ')}.`,
    })
  }
  const hasOauth =
    usesSasl(listener) && kept.get('sasl.enabled.mechanisms')?.includes('OAUTHBEARER')
  if (hasOauth && !hasKeys) {
    warn({
      reason: 'UnsignedTokens',
      message:
        `Listener ${listener.name} accepts unsigned OAuth tokens, so any client can impersonate any user. ` +
        `Set ${JWKS_URL_KEY} in its listenerConfig.`,
    })
  }
  if (!usesSasl(listener) && clientAuthOf(properties) !== 'required') {
    warn({
      reason: 'AnonymousClients',
      message:
        `Listener ${listener.name} has authentication of type custom, but may accept clients without a login. ` +
        `Set sasl: true, or tls: true and ${CLIENT_AUTH_KEY}: required in its listenerConfig.`,
    })
  }
  return undefined
}

function clientAuthOf(properties: readonly Property[]): string {
  return new Map(properties).get(CLIENT_AUTH_KEY)?.trim().toLowerCase() || 'none'
}

/** Finds a login setting that the brokers would ignore, so that clients could connect without that check. */
function describeIdleLogin(
  listener: KafkaListener,
  properties: readonly Property[],
  hasKeys: boolean,
): string | undefined {
  const hasSasl = usesSasl(listener)
  const hasCertificates = listener.tls && clientAuthOf(properties) !== 'none'
  const needs = [
    [/sasl/i, hasSasl, 'sasl: true'],
    [/^ssl\.client\.auth$/, listener.tls || clientAuthOf(properties) === 'none', 'tls: true'],
    [
      /ssl\.(truststore|principal)\.|\.ssl\.client\.auth$/i,
      hasSasl || hasCertificates,
      `tls: true and ${CLIENT_AUTH_KEY}: required`,
    ],
    [/sasl\.oauthbearer\.(expected|jwks)\./, hasKeys, `a URL in ${JWKS_URL_KEY}`],
  ] as const
  for (const [pattern, isMet, need] of needs) {
    const key = Object.keys(listenerConfigOf(listener)).find((one) => pattern.test(one))
    if (key !== undefined && !isMet)
      return `sets ${key}, which checks no client without ${need}: add that. If the nodes already run the listener with these settings, it stays open without that check`
  }
  return undefined
}

function tryOnNode(
  listener: KafkaListener,
  properties: readonly Property[],
): { readonly faults: readonly string[]; readonly idle: readonly string[] } {
  // Config provider placeholders can be resolved only in the pod, so skip values that contain one. Inside a JAAS
  // config, replace the placeholder with dummy text instead.
  const known = properties.flatMap(([key, value]): Property[] => {
    const isWithinJaas = key.endsWith('sasl.jaas.config') && !value.trim().startsWith('$')
    if (value.search(PLACEHOLDER) >= 0 && !isWithinJaas) return []
    return [[TRIAL_PREFIX + key, value.replaceAll(PLACEHOLDER, 'text')]]
  })
  const loaded = loadStaticConfig({
    propertiesText: propertiesText([
      ['node.id', '0'],
      ['process.roles', 'broker'],
      ['listeners', 'INNER://localhost:9091,TRIAL://localhost:9092'],
      ['listener.security.protocol.map', `CONTROLLER:SSL,INNER:SSL,TRIAL:${protocolOf(listener)}`],
      ['inter.broker.listener.name', 'INNER'],
      ['controller.listener.names', 'CONTROLLER'],
      ['controller.quorum.voters', '1@localhost:9090'],
      ...known,
      ...allowedUrlProperties(known),
    ]),
  })
  const plain = (text: string): string => text.replaceAll(TRIAL_PREFIX, '')
  if (loaded.ok) {
    const { unusedKeys, warnings } = loaded.value
    return { faults: [], idle: [...unusedKeys, ...warnings.map(({ key }) => key)].map(plain) }
  }
  const isWhole = known.length === properties.length
  const certain = loaded.failure.filter(({ key }) => isWhole || known.some(([one]) => one === key))
  return { faults: certain.map(({ message }) => plain(message)), idle: [] }
}
