import type { Completion } from '@samsa/base'
import type { NodeConfig } from '@samsa/config'
import type { ControllerChannel } from '@samsa/metadata'
import type { ConnectionInfo, Forwarder } from '@samsa/network'
import type { RaftClient } from '@samsa/raft'
import { sendInEnvelope } from './ask-for-client.ts'

/** Sends what the controller decides there, with the identity of the client (KIP-590). */
export class EnvelopeForwarder implements Forwarder {
  readonly #config: NodeConfig
  readonly #quorum: Pick<RaftClient, 'leaderAndEpoch'>
  readonly #channel: ControllerChannel

  constructor(
    config: NodeConfig,
    quorum: Pick<RaftClient, 'leaderAndEpoch'>,
    channel: ControllerChannel,
  ) {
    this.#config = config
    this.#quorum = quorum
    this.#channel = channel
  }

  forward(
    frame: Uint8Array,
    connection: ConnectionInfo,
  ): Completion<Uint8Array | undefined> | undefined {
    if (this.#quorum.leaderAndEpoch().leaderId === this.#config.startup.nodeId) return undefined
    return sendInEnvelope(this.#channel, frame, connection, this.#config)
  }
}
