import { partitionNameOf } from '@samsa/base'
import { ClientError } from '@samsa/client'
import type { PluginLogger } from '@samsa/connect/api'
import type { Flow } from '../flow/flow.ts'
import { ClusterView, listConsumerGroups } from './cluster-view.ts'
import { chunkKeyOf, encodeTombstone } from './map-format.ts'
import type { MappedRoute, OffsetMap } from './offset-map.ts'
import type { Route } from './run.ts'
import { findTargetLoss } from './target-losses.ts'

export const FIRST_PRUNE_MS = 60_000
export const PRUNE_INTERVAL_MS = 3_600_000
/** How long the mirror keeps its reports of lost records, and the offsets it recorded for deleted topics and groups. */
const RETENTION_MS = 7 * 86_400_000
/**
 * How many `mm2-offset-map` records are kept per partition. Each maps up to 256 ranges of consecutive offsets. A
 * transaction marker ends such a range, so this covers about the last million transactions.
 */
const ROUTE_CHUNKS_MAX = 4096

export interface PruneFacts {
  readonly nowMs: number
  /** Whether a source topic and its remote topic both still exist, with the same topic IDs. */
  isCurrent(mapped: Pick<MappedRoute, 'route'>): boolean
  /** The log start offsets of the source partitions, keyed by `topic-partition`. */
  readonly sourceLogStarts: ReadonlyMap<string, number>
  hasGroup(group: string): boolean
}

/** Deletes the stored source-to-target offset mappings that no group can need any more. A failure is only logged. */
export async function pruneOffsetMap(
  flow: Flow,
  signal: AbortSignal,
  logger: PluginLogger,
  reportedTopics: Set<string>,
): Promise<void> {
  const source = new ClusterView(flow.source, flow.policy.offsetMapTopic(flow.target.alias))
  const target = new ClusterView(flow.target, flow.policy.offsetMapTopic(flow.source.alias))
  const close = (): void => [source, target].forEach((view) => view.close())
  signal.addEventListener('abort', close)
  try {
    // Topics are listed after their offset mappings are read, so that a newly mirrored topic does not look deleted.
    await target.readMap()
    await Promise.all([source.readTopics(), target.readTopics()])
    warnOfDeletedTopics(source, target.map, reportedTopics, logger)
    const partitions = target.map.allRoutes().map(({ route }) => route)
    const groups = await listConsumerGroups(target.admin)
    const facts: PruneFacts = {
      nowMs: target.client.clock.wallMs(),
      isCurrent: ({ route }) =>
        source.isCurrent(route.topic, route.topicId) &&
        target.isCurrent(route.remoteTopic, route.remoteTopicId),
      sourceLogStarts: await source.listOffsets(partitions, 'earliest'),
      hasGroup: (group) => groups.has(group),
    }
    const damaged = await reportTargetLosses(target, facts, logger)
    const keys = findObsoleteKeys(target.map, facts, damaged)
    if (keys.length > 0) await target.writeMap(keys.map(encodeTombstone))
  } catch (error) {
    if (!(error instanceof ClientError)) throw error
    const message = `cannot prune topic ${target.mapTopic} on ${target.alias}, and will try again in an hour: ${error.message}`
    if (!signal.aborted) logger.log('warn', message)
  } finally {
    signal.removeEventListener('abort', close)
    close()
  }
}

/** Warns once of each copied topic that is gone, because no task notices a deletion while the mirror is down. */
function warnOfDeletedTopics(
  source: ClusterView,
  map: OffsetMap,
  reportedTopics: Set<string>,
  logger: PluginLogger,
): void {
  for (const topic of map.allRoutes().map(({ route }) => route.topic)) {
    if (source.topics!.has(topic) || reportedTopics.has(topic)) continue
    reportedTopics.add(topic)
    logger.log(
      'warn',
      `topic ${topic} on ${source.alias} was deleted, or may no longer be described; if it had uncopied records, the target lacks them`,
    )
  }
}

/**
 * Logs and returns the partitions in which log truncation on the target has removed mirrored records. This also finds
 * truncation that happened while no task was running to notice it.
 */
async function reportTargetLosses(
  target: ClusterView,
  facts: PruneFacts,
  logger: PluginLogger,
): Promise<ReadonlySet<Route>> {
  const damaged = new Set<Route>()
  for (const mapped of target.map.allRoutes().filter((each) => facts.isCurrent(each))) {
    const name = partitionNameOf(mapped.route)
    const from = await findTargetLoss(mapped, facts.sourceLogStarts.get(name) ?? 0)
    if (from === undefined) continue
    damaged.add(mapped.route)
    logger.log(
      'warn',
      `${target.alias} has lost copied records of ${name}, from offset ${from} on; "samsa mirror status --check" says what to do`,
    )
  }
  return damaged
}

/**
 * Returns the keys of the `mm2-offset-map` records that can be deleted. Partitions in which the target has lost
 * mirrored records (`damaged`) may exceed the usual number of mappings, since the old ones are needed to detect the
 * loss.
 */
export function findObsoleteKeys(
  map: OffsetMap,
  facts: PruneFacts,
  damaged: ReadonlySet<Route> = new Set(),
): string[] {
  const isOld = (timeMs: number): boolean => facts.nowMs - timeMs > RETENTION_MS
  const chunks = map.allRoutes().flatMap((mapped) => {
    const { route, last } = mapped
    const logStart = facts.sourceLogStarts.get(partitionNameOf(route)) ?? 0
    const excess = damaged.has(route) ? 0 : mapped.chunks.length - ROUTE_CHUNKS_MAX
    // An existing partition keeps its last source-to-target offset mapping, which says how far the mirror has copied.
    const obsolete = facts.isCurrent(mapped)
      ? mapped.chunks.slice(0, -1).filter((chunk, index) => index < excess || chunk.to < logStart)
      : mapped.chunks.filter(() => isOld(last.writtenAt))
    return obsolete.map((chunk) => chunkKeyOf(route, chunk))
  })
  // If the mirror has skipped records, such as oversized ones, its report of that is kept as long as the source has
  // them. The status check needs it to warn that the target is incomplete.
  const lost = [...map.lost].filter(([, range]) => {
    const logStart = facts.sourceLogStarts.get(partitionNameOf(range.route)) ?? 0
    return isOld(range.noticedAt) && (!facts.isCurrent(range) || (range.to ?? 0) <= logStart)
  })
  const synced = [...map.synced].filter(
    ([, it]) => isOld(it.writtenAt) && !facts.hasGroup(it.group),
  )
  return [...chunks, ...[...lost, ...synced].map(([key]) => key)]
}
