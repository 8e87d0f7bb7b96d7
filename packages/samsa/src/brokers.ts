import { addressText } from '@samsa/base'
import type { RunningNode, StaticConfig } from '@samsa/broker'

const wildcards: readonly string[] = ['', '0.0.0.0', '::']

/** The addresses of the node's client listeners. A wildcard host is replaced with localhost. */
export function brokersOf(node: RunningNode, config: StaticConfig): string[] {
  return config.listeners
    .filter(({ isController }) => !isController)
    .map(({ name, host, port }) =>
      addressText({
        host: wildcards.includes(host) ? 'localhost' : host,
        port: node.addresses.get(name)?.port ?? port,
      }),
    )
}
