import type { VoterEndpoint } from '@samsa/raft'
import { advertisedAddress, type StaticConfig } from './static-config.ts'

/**
 * Returns the controller endpoints that this node advertises to the KRaft quorum. Port 0 is replaced by the given
 * port. A wildcard host with no advertised address is replaced by this node's host name, or by `localhost` if there
 * is none.
 */
export function quorumEndpoints(
  config: StaticConfig,
  portOfChoice: number,
  hostName?: string,
): readonly VoterEndpoint[] {
  const unknown = { host: controllerHost(config, hostName) ?? 'localhost', port: portOfChoice }
  return config.listeners
    .filter(({ isController }) => isController)
    .map(({ name }) => ({ name, ...advertisedAddress(config, name, unknown) }))
}

/**
 * Returns the host to advertise for a controller listener that is bound to all interfaces: this node's host in
 * `controller.quorum.voters`, otherwise the machine's host name. Returns undefined if the node is not a listed
 * voter and all quorum addresses are loopback.
 */
export function controllerHost(
  config: StaticConfig,
  hostName: string | undefined,
): string | undefined {
  const isLocal = [...config.quorumVoters, ...config.bootstrapServers].every(({ host }) =>
    isLoopback(host),
  )
  return ownVoterHost(config) ?? (isLocal ? undefined : hostName)
}

/**
 * Returns the host to advertise for a broker listener that is bound to all interfaces. This node's host in
 * `controller.quorum.voters` is preferred unless it is loopback, because it is known to be reachable. Otherwise the
 * machine's host name is used.
 */
export function brokerHost(config: StaticConfig, hostName: string | undefined): string | undefined {
  const host = ownVoterHost(config)
  return host === undefined || isLoopback(host) ? hostName : host
}

/** Wildcard addresses count as loopback, because connecting to one reaches the local machine. */
export const isLoopback = (host: string): boolean =>
  /^(localhost|127\.[\d.]+|0\.0\.0\.0|::1?)$/.test(host)

/** This node's host in `controller.quorum.voters`; undefined if it is not listed. */
function ownVoterHost({
  nodeId,
  quorumVoters,
}: Pick<StaticConfig, 'nodeId' | 'quorumVoters'>): string | undefined {
  return quorumVoters.find(({ id }) => id === nodeId)?.host
}
