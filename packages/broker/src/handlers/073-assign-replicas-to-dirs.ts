import { respondWith } from '@samsa/base'
import {
  assignReplicasToDirsApi,
  type AssignReplicasToDirsRequest,
  assignReplicasToDirsResponse,
  type AssignReplicasToDirsResponse,
} from '@samsa/protocol'
import { assignReplicasToDirs } from '@samsa/metadata'
import type { ControllerHandler } from './services.ts'
import { clusterRefusal } from '../answers/authorized-operations.ts'

/** AssignReplicasToDirs, v0 (KIP-858). A broker reports which log directory holds each of its replicas. */
export const assignReplicasToDirsHandler: ControllerHandler<
  AssignReplicasToDirsRequest,
  AssignReplicasToDirsResponse
> = {
  api: assignReplicasToDirsApi,
  versions: [0, 0],

  admit(request, context) {
    const refused = (errorCode: number): AssignReplicasToDirsResponse =>
      assignReplicasToDirsResponse({ errorCode })
    const forbidden = clusterRefusal(context, 'clusterAction')
    if (forbidden !== null) return respondWith(refused(forbidden.errorCode))
    return context.services.controller.submit(assignReplicasToDirs(request), refused)
  },
}
