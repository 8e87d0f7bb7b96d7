import type { SecurityProperties } from '@samsa/security'
import type { ConfigLayers } from './config-layers.ts'

/**
 * The configs of one listener. A listener-prefixed key overrides the unprefixed key, whether either is set statically
 * or dynamically.
 */
export function listenerProperties(
  { clusterDefault, given, perBroker }: ConfigLayers,
  listenerName: string,
): SecurityProperties {
  const prefix = `listener.name.${listenerName.toLowerCase()}.`
  const find = (name: string): string | undefined =>
    perBroker.get(name) ?? clusterDefault.get(name) ?? given.get(name)
  return {
    get: (key) => find(prefix + key) ?? find(key),
    nameOf: (key) =>
      find(prefix + key) === undefined && find(key) !== undefined ? key : prefix + key,
  }
}
