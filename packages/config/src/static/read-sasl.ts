import {
  ALLOWED_URLS_KEY,
  checkProviderUrls,
  type EnabledMechanism,
  type JaasFile,
  type MechanismConfig,
  mechanismNamed,
  mechanismProperties,
  readEnabledMechanisms,
  readMechanismConfig,
  SecurityConfigError,
} from '@samsa/security'
import type { ConfigLayers } from '../layers/config-layers.ts'
import { listenerProperties } from '../layers/listener-properties.ts'
import { ConfigError } from './config-error.ts'
import type { StaticConfig } from './static-config.ts'

export const JAAS_FILE_KEY = 'samsa.jaas.file'

/** A node's SASL configuration, by listener name. */
export interface SaslConfig {
  readonly listeners: ReadonlyMap<string, readonly EnabledMechanism[]>
  /** The mechanism and credentials that the node uses to authenticate to other nodes. */
  readonly logins: ReadonlyMap<string, MechanismConfig>
}

function hasSasl({ securityProtocols }: StaticConfig, listenerName: string): boolean {
  return securityProtocols.get(listenerName)?.startsWith('SASL_') === true
}

/**
 * Returns the SASL listeners that this node connects to as a client, each with the config key that sets its SASL
 * mechanism.
 */
function dialled(config: StaticConfig): [listenerName: string, key: string][] {
  const all: [string, string][] = [
    [config.controllerListenerNames[0] ?? '', 'sasl.mechanism.controller.protocol'],
  ]
  if (config.isBroker)
    all.push([config.interBrokerListenerName, 'sasl.mechanism.inter.broker.protocol'])
  return all.filter(([name]) => hasSasl(config, name))
}

/** Whether the node serves or connects to a SASL listener. */
export function usesSasl(config: StaticConfig): boolean {
  return config.listeners.some(({ name }) => hasSasl(config, name)) || dialled(config).length > 0
}

/** Parses the SASL configuration without doing I/O. Throws `SecurityConfigError`. */
export function readSaslConfig(
  config: StaticConfig,
  layers: ConfigLayers,
  file: JaasFile | SecurityConfigError,
): SaslConfig {
  const sectionOf = (name: string) => (): ReturnType<JaasFile['get']> => {
    if (file instanceof SecurityConfigError) throw file
    return file.get(`${name.toLowerCase()}.KafkaServer`) ?? file.get('KafkaServer')
  }
  const listeners = new Map<string, readonly EnabledMechanism[]>()
  for (const { name } of config.listeners) {
    if (!hasSasl(config, name)) continue
    listeners.set(name, readEnabledMechanisms(listenerProperties(layers, name), sectionOf(name)))
  }
  const logins = new Map<string, MechanismConfig>()
  for (const [name, key] of dialled(config)) {
    const properties = listenerProperties(layers, name)
    const mechanism = mechanismNamed(properties.get(key), key)
    if (listeners.get(name)?.some((enabled) => enabled.name === mechanism) === false) {
      const enabledKey = properties.nameOf('sasl.enabled.mechanisms')
      throw new SecurityConfigError(
        key,
        `${mechanism} is not enabled on listener ${name}; add it to ${enabledKey}.`,
      )
    }
    logins.set(
      name,
      readMechanismConfig(mechanism, mechanismProperties(properties, mechanism), sectionOf(name)),
    )
  }
  const allowed = config.parsed.get(ALLOWED_URLS_KEY)?.list ?? []
  for (const name of new Set([...listeners.keys(), ...logins.keys()])) {
    checkProviderUrls(mechanismProperties(listenerProperties(layers, name), 'OAUTHBEARER'), allowed)
  }
  return { listeners, logins }
}

/**
 * Validates the SASL configuration. If a JAAS file is configured but not passed in, the check is skipped until it
 * is read.
 */
export function checkSasl(
  config: StaticConfig,
  file?: JaasFile | SecurityConfigError,
): ConfigError[] {
  const { given } = config
  if (file === undefined && given.get(JAAS_FILE_KEY)) return []
  try {
    readSaslConfig(
      config,
      { given, perBroker: new Map(), clusterDefault: new Map() },
      file ?? new Map(),
    )
    return []
  } catch (error) {
    if (!(error instanceof SecurityConfigError)) throw error
    return [new ConfigError('CONFIG_INVALID', error.key, error.message)]
  }
}
