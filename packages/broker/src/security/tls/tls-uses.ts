import { type ConfigLayers, listenerProperties, type StaticConfig } from '@samsa/config'
import type { SecurityProperties } from '@samsa/security'

/** How a node uses a TLS listener: as a server, as a client, or both. */
export interface TlsUse {
  readonly listenerName: string
  readonly isServed: boolean
  /** Whether this node makes outgoing connections to other nodes' listeners of this name. */
  readonly isDialled: boolean
  readonly isInterBroker: boolean
  readonly hasSasl: boolean
}

export const CLIENT_AUTH = 'ssl.client.auth'

export function tlsUsesOf(config: StaticConfig): TlsUse[] {
  return [...config.securityProtocols].flatMap(([listenerName, protocol]) => {
    const isServed = config.listeners.some(({ name }) => name === listenerName)
    const isInterBroker = config.isBroker && listenerName === config.interBrokerListenerName
    const isDialled = isInterBroker || listenerName === config.controllerListenerNames[0]
    const hasSasl = protocol === 'SASL_SSL'
    const isUsed = (protocol === 'SSL' || hasSasl) && (isServed || isDialled)
    return isUsed ? [{ listenerName, isServed, isDialled, isInterBroker, hasSasl }] : []
  })
}

/**
 * A listener's TLS properties. As in Apache Kafka (KIP-684), `ssl.client.auth` applies to a SASL_SSL listener only
 * with the listener prefix.
 */
export function tlsPropertiesOf(layers: ConfigLayers, use: TlsUse): SecurityProperties {
  const properties = listenerProperties(layers, use.listenerName)
  if (!use.hasSasl || properties.nameOf(CLIENT_AUTH) !== CLIENT_AUTH) return properties
  return { ...properties, get: (key) => (key === CLIENT_AUTH ? 'none' : properties.get(key)) }
}

/**
 * A fallback for an unusable dynamic keystore or truststore: the node's configs with that store's dynamic settings
 * removed, so that the static ones apply.
 */
export interface StoreFallback {
  readonly stores: string
  readonly layers: ConfigLayers
}

const storeKeys = {
  keystore: /(^|\.)ssl\.(keystore\.|key\.password$)/,
  truststore: /(^|\.)ssl\.truststore\./,
} as const

/**
 * Lists the configurations to try if a dynamically configured keystore or truststore is unusable, smallest change
 * first. Each reverts to the static keystore, truststore or both, but keeps the other dynamic configs, so that
 * `ssl.client.auth` is not weakened. A fallback that would leave no truststore is omitted, because the node would
 * then trust the public CAs.
 */
export function staticStoreFallbacks(layers: ConfigLayers, use: TlsUse): StoreFallback[] {
  const choices = [['keystore'], ['truststore'], ['keystore', 'truststore']] as const
  const hasTruststore = (each: ConfigLayers): boolean =>
    ['location', 'certificates'].some((name) =>
      tlsPropertiesOf(each, use).get(`ssl.truststore.${name}`)?.trim(),
    )
  return choices.flatMap((stores) => {
    const kept = [...layers.perBroker].filter(
      ([key]) => !stores.some((store) => storeKeys[store].test(key)),
    )
    const fallback = { ...layers, perBroker: new Map(kept) }
    if (kept.length === layers.perBroker.size) return []
    if (hasTruststore(layers) && !hasTruststore(fallback)) return []
    return [{ stores: stores.join(' and '), layers: fallback }]
  })
}
