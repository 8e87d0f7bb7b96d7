import { setTimeout as delay } from 'node:timers/promises'
import { eventually } from '@samsa/test/eventually'
import { connectTo } from '../starts/served-topic.ts'
import { addressOf } from '../saturate/options.ts'
import { metadataApi, metadataRequest, metadataRequestTopic } from '@samsa/protocol'
import { newProducer, whenInSync, withAdmin, withTopic } from './clients.ts'
import { type BenchCluster, NODE_IDS } from './clusters.ts'

/** The kind of node that leads the partition in a failover measurement. */
export type LeaderKind = 'active controller' | 'other node'

/** The default `broker.heartbeat.interval.ms`. Faults are injected at a random point of this interval. */
const HEARTBEAT_MS = 2000
const METADATA_VERSION = 9
const REPLACED_MS_MAX = 120_000

/** Milliseconds from the SIGKILL of a partition's leader until a running producer's next record is acknowledged. */
export function killLeader(cluster: BenchCluster, leader: LeaderKind): Promise<number> {
  return withLedPartition(cluster, leader, async (topic, id, pid) => {
    const producer = newProducer(cluster.bootstrap)
    await producer.send({ topic, value: 'before' })
    process.kill(pid, 'SIGKILL')
    const killedMs = performance.now()
    await producer.send({ topic, value: 'after' })
    const tookMs = performance.now() - killedMs
    await producer.close()
    await cluster.restart(id)
    return tookMs
  })
}

/**
 * Milliseconds from the SIGSTOP of a partition's leader until another node's metadata shows a new leader. A
 * producer would also wait for its own request timeout.
 */
export function freezeLeader(cluster: BenchCluster, leader: LeaderKind): Promise<number> {
  return withLedPartition(cluster, leader, async (name, id, pid) => {
    const { host, port } = addressOf(cluster.bootstrap.split(',')[id % NODE_IDS.length]!)
    const observer = await connectTo(port, host)
    const request = metadataRequest({ topics: [metadataRequestTopic({ name })] })
    const isReplaced = async (): Promise<true | undefined> => {
      const { topics } = await observer.send(metadataApi, METADATA_VERSION, request)
      const leaderId = topics[0]?.partitions[0]?.leaderId ?? -1
      return (leaderId >= 0 && leaderId !== id) || undefined
    }
    process.kill(pid, 'SIGSTOP')
    const frozenMs = performance.now()
    try {
      await eventually('the frozen leader is replaced', isReplaced, REPLACED_MS_MAX)
      return performance.now() - frozenMs
    } finally {
      process.kill(pid, 'SIGCONT')
      observer.close()
    }
  })
}

/**
 * Runs a measurement on a new partition that is led by the given kind of node. Resolves once all replicas are back
 * in the ISR.
 */
export async function withLedPartition(
  cluster: BenchCluster,
  leader: LeaderKind,
  measure: (topic: string, id: number, pid: number) => Promise<number>,
): Promise<number> {
  const { leaderId } = await withAdmin(cluster.bootstrap, (admin) => admin.describeQuorum())
  const id = leader === 'active controller' ? leaderId : NODE_IDS[leaderId % NODE_IDS.length]!
  const replicas = [id, ...NODE_IDS.filter((other) => other !== id)]
  return withTopic(cluster.bootstrap, [replicas], async ({ name }, admin) => {
    await delay(Math.random() * HEARTBEAT_MS)
    const tookMs = await measure(name, id, cluster.pids()[id - 1]!)
    // A node that was just resumed after SIGSTOP still believes that it is the partition's leader.
    await eventually('the old leader becomes a follower', async () => {
      const { partitions } = await whenInSync(admin, name)
      return partitions[0]!.leaderEpoch > 0 || undefined
    })
    return tookMs
  })
}
