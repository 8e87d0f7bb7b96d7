import type { Admin } from '@samsa/client'
import { spreadOver, withTopic } from '../cluster/clients.ts'
import { endNode, NODE_IDS } from '../cluster/clusters.ts'
import { givePreferredLeaders } from './many-partitions.ts'
import { produceDuring } from './steady-producer.ts'
import type { Trial } from './trial.ts'

const PARTITIONS = 30

/**
 * Measures a rolling restart while a producer writes. Each node stops, starts, rejoins the ISR and regains its
 * leadership.
 */
export function roll({ cluster, note }: Trial): Promise<void> {
  const { bootstrap } = cluster
  let isStopping = false
  const restartAll = async (admin: Admin, topic: string): Promise<void> => {
    const beganMs = performance.now()
    for (const id of NODE_IDS) {
      isStopping = true
      await endNode(cluster, id, 'SIGTERM')
      isStopping = false
      await cluster.startAgain(id)
      await givePreferredLeaders(admin, [topic])
    }
    note('rolling restart: s', (performance.now() - beganMs) / 1000)
  }
  return withTopic(bootstrap, spreadOver(NODE_IDS, PARTITIONS, 3), async (topic, admin) => {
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
    note('rolling restart: failed records', failed, none)
    note('rolling restart: lost or duplicated records', Math.abs(stored - acknowledged), none)
    note("rolling restart: producer's p99 ms", latencies.quantile(0.99), pause)
    note("rolling restart: producer's p99 ms during a shutdown", criticalLatencies.quantile(0.99))
    note("rolling restart: producer's max ms", latencies.quantile(1))
  })
}
