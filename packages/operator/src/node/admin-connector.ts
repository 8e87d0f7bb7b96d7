import { NodeClock, NodeNet, NodeRandom } from '@samsa/base/node'
import { Admin } from '@samsa/client'
import type { ConnectAdmin } from '../runtime/context.ts'

/** Short timeouts, so that a reconciliation does not hang on a node that is down. The next reconciliation retries. */
const limits = { connectMsMax: 2000, requestMsMax: 5000, operationMsMax: 5000 } as const

/** Returns a factory of admin clients that use the real network, for the Cluster Operator. */
export function nodeAdminConnector(): ConnectAdmin<Admin> {
  const doors = { net: new NodeNet({}), clock: new NodeClock(), random: new NodeRandom() }
  const clientId = 'samsa-cluster-operator'
  return (bootstrap, tls) =>
    new Admin({ ...doors, ...limits, bootstrap, clientId, security: { tls: () => tls } })
}
