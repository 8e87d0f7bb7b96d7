import type { TlsSettings } from '@samsa/base'
import { podHost, ports } from '../model/names.ts'
import type { ClusterPlan } from '../model/plan.ts'
import type { ClusterAdmin, ClusterPass, Wait } from './cluster-pass.ts'
import { sentence } from './pod-trouble.ts'

/** A cluster that does not answer must not keep its place in the queue from the others. */
const ANSWER_MS_MAX = 5000

/** Undefined once the cluster itself lists all its brokers. */
export async function awaitBrokers(
  pass: ClusterPass,
  plan: ClusterPlan,
  tls: TlsSettings,
): Promise<Wait | undefined> {
  let listed: ReadonlySet<number>
  try {
    const { brokers } = await askCluster(pass, plan, tls, (admin) => admin.describeCluster())
    listed = new Set(brokers.map(({ nodeId }) => nodeId))
  } catch (error) {
    const cause = error instanceof Error ? error.message : String(error)
    const statement = `The operator gets no answer from the brokers on port ${ports.replication}`
    return { message: sentence(statement, cause), isPolled: true }
  }
  const missing = plan.nodes.filter(({ id, isBroker }) => isBroker && !listed.has(id))
  if (missing.length === 0) return undefined
  const pods = missing.map(({ podName }) => podName).join(', ')
  return { message: `The cluster does not list these brokers yet: ${pods}.`, isPolled: true }
}

/** Over the replication listener, with a client that lasts for this one question. */
async function askCluster<Answer>(
  { context, options }: ClusterPass,
  { name, namespace, nodes }: ClusterPlan,
  tls: TlsSettings,
  ask: (admin: ClusterAdmin) => Promise<Answer>,
): Promise<Answer> {
  const bootstrap = nodes
    .filter(({ isBroker }) => isBroker)
    .map(({ podName }) => ({ host: podHost(name, namespace, podName), port: ports.replication }))
  const admin = options.connect(bootstrap, tls)
  const deadline = context.clock.setTimer(ANSWER_MS_MAX, () => admin.close())
  try {
    return await ask(admin)
  } finally {
    deadline.cancel()
    admin.close()
  }
}
