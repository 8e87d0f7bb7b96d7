import { type NodeId, nodeId } from '@samsa/base'
import type { Peer, RaftConfig } from './config.ts'
import type { StepContext } from './step-context.ts'
import type { RaftState } from './state.ts'
import { latestVoters } from './voter-history.ts'
import { type VoterEndpoint, voterOf } from './voter-set.ts'

/** Picks the endpoint to connect to for a replica; undefined if it has none. */
export function peerAt(
  config: RaftConfig,
  id: NodeId,
  endpoints: readonly VoterEndpoint[],
): Peer | undefined {
  const endpoint = endpoints.find(({ name }) => name === config.listenerName) ?? endpoints[0]
  return endpoint === undefined ? undefined : { id, host: endpoint.host, port: endpoint.port }
}

export function voterPeer(context: StepContext, id: NodeId): Peer | undefined {
  const voter = voterOf(context.voters, id)
  return voter === undefined ? undefined : peerAt(context.config, id, voter.endpoints)
}

export function leaderPeer({ config, state }: StepContext): Peer | undefined {
  return leaderAddressOf(config, state)
}

/** Returns the KRaft leader's address; undefined while the leader or its address is unknown. */
export function leaderAddressOf(
  config: RaftConfig,
  { leaderEndpoints, leaderId, voters }: Pick<RaftState, 'leaderEndpoints' | 'leaderId' | 'voters'>,
): Peer | undefined {
  const voter = voterOf(latestVoters(voters).voters, leaderId)
  return (
    peerAt(config, leaderId, leaderEndpoints) ?? peerAt(config, leaderId, voter?.endpoints ?? [])
  )
}

/**
 * Returns the peers that may know the KRaft leader, starting at a random one: the bootstrap servers, the voters and
 * the last known leader. That leader is added separately, because this replica's voter set may be outdated.
 */
export function knownPeers(context: StepContext): readonly Peer[] {
  const { bootstrap, endpoints } = context.config
  const voters = otherVoters(context)
  // Exclude this node itself. All nodes often share one config, so it may be among the bootstrap servers.
  const isOther = (peer: Peer): boolean => !isAmong(endpoints, peer)
  const leader = leaderPeer(context)
  const isVoter = voters.some(({ id }) => id === leader?.id)
  const all = [
    ...(bootstrap.length > 0 ? bootstrap : bootstrapBesideVoters(context)),
    ...voters,
    ...(leader === undefined || isVoter ? [] : [leader]),
  ].filter(isOther)
  const first = context.random(all.length)
  return [...all.slice(first), ...all.slice(0, first)]
}

/** Returns the configured addresses that belong neither to this replica nor to a known voter. */
export function bootstrapBesideVoters(context: StepContext): readonly Peer[] {
  const { bootstrap, endpoints, staticPeers = bootstrap } = context.config
  const configured = bootstrap.length > 0 ? bootstrap : staticPeers
  if (configured.length === 0) return configured
  const known = [...endpoints, ...otherVoters(context)]
  return configured.filter((peer) => !isAmong(known, peer))
}

function otherVoters(context: StepContext): readonly Peer[] {
  const { self } = context.config
  return context.voters.flatMap(({ id }) => (id === self.id ? [] : (voterPeer(context, id) ?? [])))
}

type Address = Pick<Peer, 'host' | 'port'>

function isAmong(addresses: readonly Address[], { host, port }: Address): boolean {
  return addresses.some((one) => one.host === host && one.port === port)
}

/** Assigns ids to bootstrap servers as Kafka does: −2, −3, … */
export function bootstrapPeers(
  addresses: readonly { readonly host: string; readonly port: number }[],
): readonly Peer[] {
  return addresses.map(({ host, port }, index) => ({ id: nodeId(-2 - index), host, port }))
}
