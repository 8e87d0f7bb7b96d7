import { respondWith, type RequestOutcome, Completion } from '@samsa/base'
import { ErrorCode } from '@samsa/protocol'
import type { RaftRequest, RaftResponse } from '@samsa/raft/core'
import type { DecodedRequest, WireApi } from '@samsa/raft/wire'
import type { AclOperation, Handler } from '@samsa/network'
import { CLUSTER } from '../security/authorizer.ts'
import type { ControllerServices } from './services.ts'

/**
 * The services that the Raft API handlers need. They are kept few, so that a metadata log replica can serve
 * requests without a full node around it.
 */
export type QuorumServices = Pick<
  ControllerServices,
  | 'advertised'
  | 'apiVersions'
  | 'authorizer'
  | 'clusterId'
  | 'logger'
  | 'loggers'
  | 'nodeId'
  | 'raft'
>

export interface QuorumRules {
  readonly versions: readonly [min: number, max: number]
  /** The operation on the cluster resource that the client must be authorized for. */
  readonly operation: AclOperation
  readonly isOneAtATime?: boolean
}

/**
 * Builds a handler that passes a request to this node's Raft replica, which responds asynchronously. Later requests
 * on the connection do not wait for that response.
 */
export function quorumHandler<Request extends RaftRequest, Response extends RaftResponse, In, Out>(
  wire: WireApi<Request, Response, In, Out>,
  { isOneAtATime = false, operation, versions }: QuorumRules,
): Handler<In, Out, QuorumServices> {
  const { api } = wire
  return {
    api,
    versions,
    isOneAtATime,

    admit(message, context) {
      const { connection, services, version } = context
      if (!context.may(operation, CLUSTER)) {
        return respondWith(api.errorResponse(ErrorCode.CLUSTER_AUTHORIZATION_FAILED, version))
      }
      const { listenerName, local } = connection
      const self = { id: services.nodeId, ...services.advertised(listenerName, local) }
      const wireContext = { clusterId: services.clusterId, listenerName, self }
      const received: DecodedRequest<RaftRequest, Out> = wire.readRequest(message, wireContext)
      if (received.request === undefined) return respondWith(received.errorResponse)
      const pending = new Completion<RequestOutcome<Out>>()
      services.raft.handle(received.request, (response) => {
        pending.resolve(wire.writeResponse(response as Response, wireContext, version))
      })
      return respondWith(pending)
    },
  }
}
