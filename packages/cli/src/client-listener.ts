import { type Address, addressText } from '@samsa/base'
import type { RunningNode, StaticConfig } from '@samsa/broker'

const wildcards: readonly string[] = ['', '0.0.0.0', '::']

/** The first listener for clients; undefined on a node that has none. */
function clientEndpoint(config: StaticConfig): StaticConfig['listeners'][number] | undefined {
  return config.listeners.find(({ isController }) => !isController)
}

/** Names of the listeners that answer nothing before a TLS handshake. */
export function tlsListeners({ listeners }: StaticConfig): string[] {
  return listeners
    .filter(({ securityProtocol }) => securityProtocol.endsWith('SSL'))
    .map(({ name }) => name)
}

/** Where this process reaches the node; wildcards are reached over loopback. Undefined where that takes TLS. */
export function dialAddress(node: RunningNode, config: StaticConfig): Address | undefined {
  const name = (clientEndpoint(config) ?? config.listeners[0])?.name ?? ''
  const address = node.addresses.get(name)
  if (address === undefined) throw new Error('the node has no listener')
  if (tlsListeners(config).includes(name)) return undefined
  return wildcards.includes(address.host) ? { host: '127.0.0.1', port: address.port } : address
}

/** As people type it: the host of the configuration with the real port; undefined without clients. */
export function bootstrapText(node: RunningNode, config: StaticConfig): string | undefined {
  const endpoint = clientEndpoint(config)
  const address = endpoint && node.addresses.get(endpoint.name)
  if (address === undefined || endpoint === undefined) return undefined
  const host = wildcards.includes(endpoint.host) ? 'localhost' : endpoint.host
  return addressText({ host, port: address.port })
}
