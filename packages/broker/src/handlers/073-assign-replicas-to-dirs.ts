import { respondWith } from '@samsa/base'
import {
  assignReplicasToDirsApi,
  type AssignReplicasToDirsRequest,
  assignReplicasToDirsResponse,
  type AssignReplicasToDirsResponse,
} from '@samsa/protocol'
import { assignReplicasToDirs } from '@samsa/metadata'
import type { ControllerHandler } from './services.ts'
import { checkClusterAccess } from '../handler-support/authorized-operations.ts'

/** AssignReplicasToDirs, v0 (KIP-858). A broker reports which log directory holds each of its replicas. */
export const assignReplicasToDirsHandler: ControllerHandler<
  AssignReplicasToDirsRequest,
  AssignReplicasToDirsResponse
> = {
  api: assignReplicasToDirsApi,
  versions: [0, 0],

  admit(request, context) {
    const errorResponse = (errorCode: number): AssignReplicasToDirsResponse =>
      assignReplicasToDirsResponse({ errorCode })
    const forbidden = checkClusterAccess(context, 'clusterAction')
    if (forbidden !== null) return respondWith(errorResponse(forbidden.errorCode))
    return context.services.controller.submit(assignReplicasToDirs(request), errorResponse)
  },
}
