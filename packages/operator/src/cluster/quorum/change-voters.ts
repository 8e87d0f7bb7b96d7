import { CONTROL_PLANE } from '../../model/listener-config.ts'
import { podHost, ports } from '../../model/names.ts'
import { type QueryCluster, readyNodesOf } from '../query-cluster.ts'
import type { ClusterAdmin, ClusterPass, Plans, PassWait } from '../cluster-pass.ts'
import { rejectionReasonOf } from '../live-configs.ts'
import { voterLagMsMaxOf } from './caught-up.ts'
import { controllersOf, isQuorumDynamic } from './dynamic-quorum.ts'
import { nextVoterChange, type VoterStep } from './next-voter-change.ts'

export interface VotersWait extends PassWait {
  /** True if a KRaft voter was added or removed. The same reconciliation then takes no other disruptive action. */
  readonly hasActed?: boolean
}

/**
 * Adds or removes at most one KRaft voter. Returns undefined if the voters already match the desired controllers or
 * the quorum is static.
 */
export async function changeVoters(
  pass: ClusterPass,
  { wanted, occupiedBrokers }: Plans,
  queryCluster: QueryCluster,
): Promise<VotersWait | undefined> {
  const controllers = controllersOf(wanted)
  const carryOut = (admin: ClusterAdmin, change: VoterStep) => {
    if (change.kind === 'remove') return admin.removeRaftVoter(change.replica)
    const { podName } = controllers.find(({ id }) => id === change.replica.replicaId)!
    const host = podHost(wanted.name, wanted.namespace, podName)
    const listeners = [{ name: CONTROL_PLANE, host, port: ports.controlPlane }]
    return admin.addRaftVoter({ ...change.replica, listeners })
  }
  const response = await queryCluster(readyNodesOf(pass, 'brokerRole'), async (admin) => {
    if (!(await isQuorumDynamic(admin))) return undefined
    const change = nextVoterChange({
      quorum: await admin.describeQuorum(),
      wanted: controllers.map(({ id }) => id),
      running: new Set(readyNodesOf(pass, 'controllerRole').map(({ id }) => id)),
      occupied: occupiedBrokers,
      lagMsMax: voterLagMsMaxOf(wanted),
    })
    if (change.kind === 'none') return undefined
    if (change.kind === 'wait') return { message: change.message }
    const nodeId = change.replica.replicaId
    const done = change.kind === 'add' ? 'added' : 'removed'
    const rejection = await carryOut(admin, change).then(() => undefined, rejectionReasonOf)
    if (rejection !== undefined)
      return { message: `Voter ${nodeId} cannot be ${done}: ${rejection}.` }
    const resource = `${wanted.namespace}/${wanted.name}`
    pass.context.logger.log('info', `${done} a voter`, { resource, nodeId })
    return { message: `Changing the quorum: voter ${nodeId} was ${done}.`, hasActed: true }
  })
  if (!response.ok) return { message: response.failure.message, isPolled: true }
  return response.value && { ...response.value, isPolled: true }
}
