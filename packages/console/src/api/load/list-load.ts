import { createHash } from 'node:crypto'
import type { LogDirectory } from '@samsa/client'
import type { Operation } from '../frame/operation.ts'
import { orUnknown } from '../frame/or-unknown.ts'
import { object } from '../frame/shape.ts'
import type { Empty } from '../frame/types.ts'
import { sumEndOffsets } from '../topics/read-topic.ts'
import type { BrokerLoad, LoadContract } from './types.ts'

export const listLoad: Operation<LoadContract['load.list']> = {
  kind: 'read',
  input: object<Empty>({}),
  async run(_, context) {
    const { admin } = context.kafka
    const { clock } = context.service.doors
    const [cluster, topics, directories] = await Promise.all([
      admin.describeCluster({ includesFenced: true }),
      admin.listTopics(),
      orUnknown(clock, admin.describeLogDirs()),
    ])
    const partitions = topics.flatMap(({ name, partitions: own }) =>
      own.map((each) => ({ ...each, topic: name })),
    )
    const replicas = Map.groupBy(
      partitions.flatMap((each) => each.replicas),
      (id) => id,
    )
    const leaders = Map.groupBy(partitions, ({ leaderId }) => leaderId)
    // Before Kafka 4.0, only its replicas show that an offline broker exists.
    const ids = new Set([...cluster.brokers.map(({ nodeId }) => nodeId), ...replicas.keys()])
    const sampledAtMs = clock.wallMs()
    const brokers = [...ids]
      .sort((one, other) => one - other)
      .map(async (id): Promise<BrokerLoad> => {
        const broker = cluster.brokers.find(({ nodeId }) => nodeId === id)
        const led = leaders.get(id) ?? []
        const outcome = directories?.get(id)
        const names = led.map(({ topic, partition }) => `${topic}-${partition}`)
        return {
          id,
          rack: broker?.rack ?? null,
          isOnline: broker !== undefined && broker.isFenced !== true,
          replicas: replicas.get(id)?.length ?? 0,
          leaders: led.length,
          ...measureDisks(outcome?.ok ? outcome.value : []),
          endOffsetSum: await sumEndOffsets(context, led),
          leadershipHash: createHash('sha256').update(names.sort().join()).digest('base64'),
        }
      })
    return { brokers: await Promise.all(brokers), sampledAtMs }
  },
}

function measureDisks(
  directories: readonly LogDirectory[],
): Pick<BrokerLoad, 'sizeBytes' | 'diskUsage'> {
  const usages = directories
    .filter(({ totalBytes }) => totalBytes > 0)
    .map(({ totalBytes, usableBytes }) => 1 - usableBytes / totalBytes)
  const replicas = directories.flatMap((directory) => directory.replicas)
  return {
    sizeBytes:
      directories.length === 0 || directories.some(({ errorCode }) => errorCode !== 0)
        ? null
        : replicas.reduce((sum, { sizeBytes }) => sum + sizeBytes, 0),
    diskUsage: usages.length === 0 ? null : Math.max(...usages),
  }
}
