import type { Address } from '@samsa/base'
import { advertisedAddress, brokerHost, controllerHost, securityProtocolCode } from '@samsa/config'
import type { EndpointImage } from '@samsa/metadata'
import type { NodeParts } from './node-parts.ts'

/** What registrations say of this node's listeners: the advertised addresses, ports in use. */
export function registeredEndpoints(
  { config, doors }: Pick<NodeParts, 'config' | 'doors'>,
  areController: boolean,
  bound: ReadonlyMap<string, Address>,
): readonly EndpointImage[] {
  const ownHost = (areController ? controllerHost : brokerHost)(config, doors.net.hostName?.())
  return config.listeners
    .filter(({ isController }) => isController === areController)
    .map(({ name, securityProtocol, host }) => {
      const local = bound.get(name) ?? { host, port: 0 }
      const dialled = { ...local, host: ownHost ?? local.host }
      const address = advertisedAddress(config, name, dialled)
      return { name, ...address, securityProtocol: securityProtocolCode[securityProtocol] }
    })
}
