import { NO_NODE_ID, type NodeId, nodeId } from '@samsa/base'
import type { UnknownTaggedField } from '@samsa/protocol'
import { areValidEndpoints, type LeaderInfo, type VoterEndpoint } from '../core/index.ts'
import type { WireContext } from './wire-api.ts'

/** A leader's address, sent with responses that name the leader. */
export interface NodeEndpoint {
  nodeId: number
  host: string
  port: number
  unknownTaggedFields: UnknownTaggedField[] | null
}

interface ListenerEndpoint {
  name: string
  host: string
  port: number
  unknownTaggedFields: UnknownTaggedField[] | null
}

const PORT_MAX = 65_535

/** Normalizes any negative leader id to −1 (no known leader). */
export function leaderIdOf(reportedId: number): NodeId {
  return nodeId(Math.max(reportedId, NO_NODE_ID))
}

/** Returns the leader's endpoint for the listener that received the request; empty if it has none. */
export function nodeEndpointsOf(
  { leaderEndpoints, leaderId }: Omit<LeaderInfo, 'error'>,
  { listenerName, self }: WireContext,
): NodeEndpoint[] {
  if (leaderId < 0) return []
  const known = leaderEndpoints.find(({ name }) => name === listenerName)
  const endpoint = known ?? (self?.id === leaderId ? self : undefined)
  if (endpoint === undefined) return []
  const { host, port } = endpoint
  return [{ nodeId: leaderId, host, port, unknownTaggedFields: null }]
}

export function leaderEndpointsOf(
  leaderId: number,
  nodes: readonly Pick<NodeEndpoint, 'host' | 'nodeId' | 'port'>[],
  { listenerName }: WireContext,
): readonly VoterEndpoint[] {
  if (leaderId < 0) return []
  const node = nodes.find(({ nodeId }) => nodeId === leaderId)
  if (node === undefined || node.port <= 0 || node.port > PORT_MAX) return []
  const endpoints = [{ name: listenerName, host: node.host, port: node.port }]
  return areValidEndpoints(endpoints) ? endpoints : []
}

export function writeEndpoints(endpoints: readonly VoterEndpoint[]): ListenerEndpoint[] {
  return endpoints.map(({ name, host, port }) => ({ name, host, port, unknownTaggedFields: null }))
}

export function readEndpoints(listeners: readonly ListenerEndpoint[]): readonly VoterEndpoint[] {
  return listeners.map(({ name, host, port }) => ({ name, host, port }))
}
