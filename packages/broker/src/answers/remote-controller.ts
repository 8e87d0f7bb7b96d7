import { answer } from '@samsa/base'
import type { Controller, ControllerChannel } from '@samsa/metadata'
import { ErrorCode } from '@samsa/protocol'
import type { SharedServices } from '../handlers/services.ts'

/*
 * A broker forwards what belongs to a controller on another node. Its own handler sees such a request only
 * when no controller has answered in time.
 */

/** Undefined on the active controller, and on the listeners of controllers. */
export function remoteController({
  nodeId,
  quorum,
  toController,
}: SharedServices & { readonly toController?: ControllerChannel }): ControllerChannel | undefined {
  if (toController === undefined) return undefined
  return quorum.leaderAndEpoch().leaderId === nodeId ? undefined : toController
}

/** For the handler of a request that brokers forward: whether that was tried in vain. */
export function hasForwardingTimedOut(services: SharedServices): boolean {
  return remoteController(services) !== undefined
}

/** The controller for the handlers of a broker: REQUEST_TIMED_OUT unless this node leads the quorum. */
export function controllerOfBroker({
  controller,
  nodeId,
  quorum,
}: Pick<SharedServices, 'controller' | 'nodeId' | 'quorum'>): Controller {
  return {
    sums: controller.sums,
    submit: (operation, refuse) =>
      quorum.leaderAndEpoch().leaderId === nodeId
        ? controller.submit(operation, refuse)
        : answer(refuse(ErrorCode.REQUEST_TIMED_OUT)),
  }
}
