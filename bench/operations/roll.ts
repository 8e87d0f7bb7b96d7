import type { Admin } from '@samsa/client'
import { spreadOver, withTopic } from '../cluster/clients.ts'
import { endNode, NODE_IDS } from '../cluster/clusters.ts'
import { givePreferredLeaders } from './many-partitions.ts'
import { produceDuring } from './steady-producer.ts'
import type { Trial } from './trial.ts'

const PARTITIONS = 30

/** Each node in turn stops, starts, gets in sync and leads its partitions again, while a producer writes. */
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
    note('rolling restart: records that failed', failed, none)
    note('rolling restart: records missing or doubled', Math.abs(stored - acknowledged), none)
    note("rolling restart: producer's p99 ms", latencies.quantile(0.99), pause)
    note('rolling restart: the same while a node stops', criticalLatencies.quantile(0.99))
    note("rolling restart: producer's longest ms", latencies.quantile(1))
  })
}
