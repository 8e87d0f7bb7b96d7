import type { Completion } from '@samsa/base'
import type { ConnectionInfo } from '../connection/connection-info.ts'

/** Forwards client requests to the active controller. */
export interface Forwarder {
  /**
   * Returns undefined if this node must handle the request. Otherwise it resolves with the response (header and
   * body), or with undefined on timeout. The frame is copied before the call returns.
   */
  forward(
    frame: Uint8Array,
    connection: ConnectionInfo,
  ): Completion<Uint8Array | undefined> | undefined
}
