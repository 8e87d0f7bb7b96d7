import { splitList } from '@samsa/base'
import { nameOf, PROTOCOL_MAP } from './listener-list.ts'
import type { Settings } from './settings.ts'

const BOOTSTRAP = 'controller.quorum.bootstrap.servers'
const protocols = ['PLAINTEXT', 'SSL', 'SASL_PLAINTEXT', 'SASL_SSL']

const portOf = (item: string): string => item.slice(item.lastIndexOf(':') + 1)
const hasName = (items: readonly string[], name: string): boolean =>
  items.some((item) => nameOf(item) === name)

/**
 * Makes the image's listener and quorum defaults fit the listeners that the user wrote. `isForeign` says that the
 * settings were written for another image, so they do not count on Samsa's `NETWORK` listener.
 */
export function completeListeners(settings: Settings, isForeign: boolean): void {
  const { defaults } = settings
  const controllerName = nameOf(splitList(settings.value('controller.listener.names'))[0] ?? '')
  const isController = splitList(settings.value('process.roles')).includes('controller')
  const listeners = chooseListeners(settings, isForeign || !isController)
  if (isController && !hasName(listeners, controllerName)) {
    listeners.push(`${controllerName}://${controllerAddress(settings, listeners)}`)
  }
  if (listeners.join() !== splitList(settings.value('listeners')).join()) {
    settings.correct('listeners', listeners.join())
  }
  if (!hasName(listeners, 'NETWORK') || !hasName(listeners, 'PLAINTEXT')) {
    defaults.delete('advertised.listeners')
  }
  completeProtocolMap(settings, controllerName)

  const controller = listeners.find((listener) => nameOf(listener) === controllerName)
  if (settings.given('controller.quorum.voters') !== undefined) defaults.delete(BOOTSTRAP)
  else if (controller !== undefined) {
    const address = controller.slice(controller.indexOf('://') + 3)
    defaults.set(BOOTSTRAP, address.replace(/^(0\.0\.0\.0|\[::\])?:/, 'localhost:'))
  }
}

function chooseListeners(settings: Settings, isForeign: boolean): string[] {
  const given = settings.given('listeners')
  if (given !== undefined) return splitList(given)
  if (settings.given('process.roles') === 'controller') return []
  const defaults = splitList(settings.defaults.get('listeners'))
  const advertised = splitList(settings.given('advertised.listeners'))
  const map = splitList(settings.value(PROTOCOL_MAP))
  const fitsDefaults =
    hasName(map, 'NETWORK') && advertised.every((item) => hasName(defaults, nameOf(item)))
  if (fitsDefaults && !isForeign) return defaults
  // Bitnami's image listens on 9092 whatever it advertises. Apache's and Confluent's listen on the advertised ports.
  const isBitnami = settings.environment['KAFKA_CFG_ADVERTISED_LISTENERS'] !== undefined
  const isPlain = advertised.every((item) => nameOf(item) === 'PLAINTEXT')
  if (advertised.length === 0 || (isBitnami && isPlain)) return ['PLAINTEXT://:9092']
  return advertised.map((item) => `${nameOf(item)}://:${portOf(item)}`)
}

/** The port of this node's entry among the voters. Without voters, a free port that only the container can reach. */
function controllerAddress(settings: Settings, listeners: readonly string[]): string {
  const voter = splitList(settings.given('controller.quorum.voters')).find((item) =>
    item.startsWith(`${settings.value('node.id')}@`),
  )
  if (voter !== undefined) return `:${portOf(voter)}`
  const taken = new Set(listeners.map(portOf))
  let port = 9093
  while (taken.has(String(port))) port += 1
  return `${settings.given(BOOTSTRAP) === undefined ? 'localhost' : ''}:${port}`
}

function completeProtocolMap(settings: Settings, controllerName: string): void {
  const map = splitList(settings.value(PROTOCOL_MAP))
  if (settings.given(PROTOCOL_MAP) !== undefined) {
    // A controller listener that the user named is also the user's to map, because it may need TLS.
    if (settings.given('controller.listener.names') !== undefined) return
    if (hasName(map, controllerName)) return
    settings.correct(PROTOCOL_MAP, [...map, `${controllerName}:PLAINTEXT`].join())
  } else if (hasName(map, controllerName)) {
    const missing = protocols.filter((name) => !hasName(map, name))
    settings.defaults.set(PROTOCOL_MAP, [...map, ...missing.map((it) => `${it}:${it}`)].join())
  } else settings.defaults.delete(PROTOCOL_MAP)
}
