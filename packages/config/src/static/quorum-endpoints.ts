import type { VoterEndpoint } from '@samsa/raft'
import { advertisedAddress, type StaticConfig } from './static-config.ts'

/**
 * The controller endpoints that this node advertises to the quorum. Port 0 is replaced by `portOfChoice`. A
 * wildcard host with no advertised address is replaced by `controllerHost`, or by `localhost`.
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
 * The advertised host of a wildcard controller listener: this node's host in `controller.quorum.voters`, otherwise
 * the machine's `hostName`. Undefined if the node is not listed and all quorum addresses are loopback.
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
 * The advertised host of a wildcard broker listener. A non-loopback host in `controller.quorum.voters` is known to
 * be reachable, so it is preferred over the machine's `hostName`.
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
