import type { Completion } from '@samsa/base'
import type { NodeConfig } from '@samsa/config'
import type { ControllerChannel } from '@samsa/metadata'
import type { ConnectionInfo, Forwarder } from '@samsa/network'
import type { RaftClient } from '@samsa/raft'
import { type ForwardingServices, sendInEnvelope } from './forward-request.ts'

type Services = ForwardingServices & { readonly config: NodeConfig }

/**
 * Forwards a client's request to the active controller in an Envelope (KIP-590), unless this node is the active
 * controller.
 */
export class EnvelopeForwarder implements Forwarder {
  readonly #services: Services
  readonly #quorum: Pick<RaftClient, 'leaderAndEpoch'>
  readonly #channel: ControllerChannel

  constructor(
    services: Services,
    quorum: Pick<RaftClient, 'leaderAndEpoch'>,
    channel: ControllerChannel,
  ) {
    this.#services = services
    this.#quorum = quorum
    this.#channel = channel
  }

  forward(
    frame: Uint8Array,
    connection: ConnectionInfo,
  ): Completion<Uint8Array | undefined> | undefined {
    const { nodeId } = this.#services.config.startup
    if (this.#quorum.leaderAndEpoch().leaderId === nodeId) return undefined
    return sendInEnvelope(this.#channel, frame, connection, this.#services)
  }
}
