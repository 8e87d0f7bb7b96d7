import { partitionName, partitionNameOf } from '@samsa/base'
import { TIERING_KEY } from '@samsa/config'
import { type DescribeLogDirsResponse, tieredReplicaTag } from '@samsa/protocol'
import type { NodeServices } from '../handlers/services.ts'

const PROBLEMS_MAX = 50

/**
 * Adds Samsa's tagged field to each tiered partition of a DescribeLogDirs response. Returns the problems of tiered
 * storage on this broker, those of its partitions included.
 */
export function addTierReports(
  { results }: DescribeLogDirsResponse,
  { replicas, tiering }: NodeServices,
): readonly string[] {
  const status = tiering?.status()
  const led = new Map(status?.partitions.map((one) => [partitionNameOf(one), one]))
  const problems = Map.groupBy(status?.problems ?? [], ({ partition }) => partition)
  const topics = new Set<string>()
  for (const { name, partitions } of results.flatMap((result) => result.topics)) {
    for (const partition of partitions) {
      const log = replicas.partition(name, partition.partitionIndex)?.log
      if (log?.config.isTiered !== true || partition.isFutureKey) continue
      topics.add(name)
      const key = partitionName(name, partition.partitionIndex)
      const own = led.get(key)
      partition.unknownTaggedFields = tieredReplicaTag.encode({
        localLogStartOffset: log.localLogStartOffset,
        remoteBytes: own?.remoteBytes ?? -1,
        remoteSegments: own?.remoteSegments ?? -1,
        totalBytes: own?.totalBytes ?? -1,
        backlogBytes: own?.copyLagBytes ?? -1,
        backlogSegments: own?.copyLagSegments ?? -1,
        problems: problems.get(key)?.map(({ message }) => message) ?? [],
      })
    }
  }
  if (status === undefined) return [...topics].slice(0, PROBLEMS_MAX).map(describeUntiered)
  const all = [...status.problems]
    .sort(
      (one, other) => Number(one.partition !== undefined) - Number(other.partition !== undefined),
    )
    .map(({ message, partition }) =>
      partition === undefined || message.includes(partition) ? message : `${partition}: ${message}`,
    )
  if (all.length <= PROBLEMS_MAX) return all
  return [
    ...all.slice(0, PROBLEMS_MAX),
    `${all.length - PROBLEMS_MAX} more problems of tiered storage`,
  ]
}

const describeUntiered = (topic: string): string =>
  `${topic} is tiered, but this broker has no tiered storage. It keeps all its records of the topic on disk, and ` +
  `will refuse its next start. Set ${TIERING_KEY}=true and the store's keys`
