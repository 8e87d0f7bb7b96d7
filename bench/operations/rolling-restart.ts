import type { Admin } from '@samsa/client'
import { assignRoundRobin, withTopic } from '../cluster/clients.ts'
import { signalNode, NODE_IDS } from '../cluster/clusters.ts'
import { restorePreferredLeaders } from './many-partitions.ts'
import { produceDuring } from './steady-producer.ts'
import type { OperationsContext } from './operations-context.ts'

const PARTITIONS = 30

/**
 * Measures a rolling restart while a producer writes. Each node stops, starts, rejoins the ISR and regains its
 * leadership.
 */
export function measureRollingRestart({ cluster, record }: OperationsContext): Promise<void> {
  const { bootstrap } = cluster
  let isStopping = false
  const restartAll = async (admin: Admin, topic: string): Promise<void> => {
    const beganMs = performance.now()
    for (const id of NODE_IDS) {
      isStopping = true
      await signalNode(cluster, id, 'SIGTERM')
      isStopping = false
      await cluster.restart(id)
      await restorePreferredLeaders(admin, [topic])
    }
    record('rolling restart: s', (performance.now() - beganMs) / 1000)
  }
  return withTopic(bootstrap, assignRoundRobin(NODE_IDS, PARTITIONS, 3), async (topic, admin) => {
    const work = (): Promise<void> => restartAll(admin, topic.name)
    const produced = await produceDuring(bootstrap, topic, work, () => isStopping)
    let stored = 0
    for (const { partition } of topic.partitions) {
      stored += await admin.endOffset({ topic: topic.name, partition })
    }
    const { acknowledged, criticalLatencies, failed, latencies } = produced
    const [none, pause] = [
      { of: 'value', max: 0 },
      { of: 'value', max: 200 },
    ] as const
    record('rolling restart: failed records', failed, none)
    record('rolling restart: lost or duplicated records', Math.abs(stored - acknowledged), none)
    record("rolling restart: producer's p99 ms", latencies.quantile(0.99), pause)
    record("rolling restart: producer's p99 ms during a shutdown", criticalLatencies.quantile(0.99))
    record("rolling restart: producer's max ms", latencies.quantile(1))
  })
}
