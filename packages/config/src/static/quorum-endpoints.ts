import type { VoterEndpoint } from '@samsa/raft'
import { advertisedAddress, type StaticConfig } from './static-config.ts'

/**
 * Where the other replicas of the metadata log are told to reach this node. A listener whose port the
 * system chooses is told with `portOfChoice`; one on all addresses, without an advertised one, with
 * `controllerHost`, else as `localhost`.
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
 * The host for a controller listener on all addresses: this node's in `controller.quorum.voters`, else
 * `hostName`, the machine's. Undefined where the quorum is looked for on loopback only.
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
 * The host for a broker listener on all addresses. Other machines are known to reach a voter by its host in
 * `controller.quorum.voters`, so that goes before `hostName`, the machine's.
 */
export function brokerHost(config: StaticConfig, hostName: string | undefined): string | undefined {
  const host = ownVoterHost(config)
  return host === undefined || isLoopback(host) ? hostName : host
}

/** To dial a wildcard address is to dial loopback. */
export const isLoopback = (host: string): boolean =>
  /^(localhost|127\.[\d.]+|0\.0\.0\.0|::1?)$/.test(host)

/** Where `controller.quorum.voters` says that this node is; undefined where it does not name it. */
function ownVoterHost({
  nodeId,
  quorumVoters,
}: Pick<StaticConfig, 'nodeId' | 'quorumVoters'>): string | undefined {
  return quorumVoters.find(({ id }) => id === nodeId)?.host
}
