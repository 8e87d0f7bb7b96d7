import type { Completion } from '@samsa/base'
import type { NodeConfig } from '@samsa/config'
import type { ControllerChannel } from '@samsa/metadata'
import type { ConnectionInfo, Forwarder } from '@samsa/network'
import type { RaftClient } from '@samsa/raft'
import { sendInEnvelope } from './forward-request.ts'

/**
 * Forwards a client's request to the active controller in an Envelope (KIP-590), unless this node is the active
 * controller.
 */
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
