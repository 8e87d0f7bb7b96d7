import type { Completion } from '@samsa/base'
import type { Api } from '@samsa/protocol'

/** A broker's channel for sending Kafka requests to the active controller. */
export interface ControllerChannel {
  /**
   * Sends a request to the active controller. Retries while the controller is unknown, unreachable or has changed.
   * Completes with undefined on timeout, and rejects only on an internal bug.
   */
  send<Request, Response>(
    api: Api<Request, Response>,
    request: Request,
  ): Completion<Response | undefined>
}
