import type { Completion, NodeId } from '@samsa/base'
import type { ControllerChannel } from '@samsa/metadata'
import type { ConnectionInfo, Forwarder } from '@samsa/network'
import type { RaftClient } from '@samsa/raft'
import { sendInEnvelope } from './ask-for-client.ts'

/** Sends what the controller decides there, with the identity of the client (KIP-590). */
export class EnvelopeForwarder implements Forwarder {
  readonly #nodeId: NodeId
  readonly #quorum: Pick<RaftClient, 'leaderAndEpoch'>
  readonly #channel: ControllerChannel

  constructor(
    nodeId: NodeId,
    quorum: Pick<RaftClient, 'leaderAndEpoch'>,
    channel: ControllerChannel,
  ) {
    this.#nodeId = nodeId
    this.#quorum = quorum
    this.#channel = channel
  }

  forward(
    frame: Uint8Array,
    connection: ConnectionInfo,
  ): Completion<Uint8Array | undefined> | undefined {
    if (this.#quorum.leaderAndEpoch().leaderId === this.#nodeId) return undefined
    return sendInEnvelope(this.#channel, frame, connection)
  }
}
