import { leaderEpoch, nodeId, offset, ZERO_UUID } from '@samsa/base'
import { Reader, Writer } from '@samsa/protocol'
import type { RaftRequest, RaftResponse } from '../../../src/core/index.ts'
import {
  addRaftVoterWire,
  beginQuorumEpochWire,
  endQuorumEpochWire,
  fetchSnapshotWire,
  fetchWire,
  type DecodedRequest,
  removeRaftVoterWire,
  updateRaftVoterWire,
  voteWire,
  type WireApi,
  type WireContext,
} from '../../../src/wire/index.ts'

export type AnyWireApi = WireApi<RaftRequest, RaftResponse, unknown, unknown>

export const wires: Readonly<Record<Exclude<RaftRequest['api'], 'ApiVersions'>, AnyWireApi>> = {
  AddRaftVoter: addRaftVoterWire,
  BeginQuorumEpoch: beginQuorumEpochWire,
  EndQuorumEpoch: endQuorumEpochWire,
  Fetch: fetchWire,
  FetchSnapshot: fetchSnapshotWire,
  RemoveRaftVoter: removeRaftVoterWire,
  UpdateRaftVoter: updateRaftVoterWire,
  Vote: voteWire,
}

export const wireContext: WireContext = {
  clusterId: 'Xn4T2NfGSnq7zQqTzP3uWg',
  listenerName: 'CONTROLLER',
}

export function bytesOf(encode: (writer: Writer) => void): Buffer {
  const writer = new Writer()
  writer.beginFrame()
  encode(writer)
  return Buffer.concat(writer.finish()).subarray(4)
}

export function requestBytes(wire: AnyWireApi, request: RaftRequest, version: number): Buffer {
  const message = wire.writeRequest(request, wireContext, version)
  return bytesOf((writer) => wire.api.request.encode(writer, message, version))
}

/** Encodes a request and decodes it as the receiver would. */
export function roundTripRequest(
  wire: AnyWireApi,
  request: RaftRequest,
  version: number,
): DecodedRequest<RaftRequest, unknown> {
  const reader = new Reader(requestBytes(wire, request, version))
  return wire.readRequest(wire.api.request.decode(reader, version), wireContext)
}

/**
 * A placeholder for decoding a response, which takes the request as an argument. It is a FetchSnapshot request,
 * because only that API's decoder uses it.
 */
export const anyRequest: RaftRequest = {
  api: 'FetchSnapshot',
  epoch: leaderEpoch(7),
  replica: { id: nodeId(1), directoryId: ZERO_UUID },
  snapshot: { offset: offset(10), epoch: leaderEpoch(3) },
  position: 0,
  bytesMax: 100,
}

/** Encodes a response and decodes it as the requester would. */
export function roundTripResponse(
  wire: AnyWireApi,
  response: RaftResponse,
  version: number,
): RaftResponse {
  const { api } = wire
  const bytes = bytesOf((writer) =>
    api.response.encode(writer, wire.writeResponse(response, wireContext, version), version),
  )
  return wire.readResponse(api.response.decode(new Reader(bytes), version), wireContext, anyRequest)
}
