import type { SecurityProperties } from '@samsa/security'
import type { ConfigLayers } from './config-layers.ts'

/** What holds for one listener: a key with its prefix wins over one without, whatever the layers of the two. */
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
