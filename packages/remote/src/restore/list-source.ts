import { forEachLimited, messageOf, type Uuid } from '@samsa/base'
import { type RemoteSegment, SegmentState } from '../metadata/types.ts'
import { topicPathOf } from '../segments/keys.ts'
import type { ListedSegment, Manifest, RemotePartition, SegmentStore } from '../segments/types.ts'
import { type CopiedEnd, type PartitionObject, readPartitionObject } from '../tasks/own-objects.ts'
import { isDamage } from './read-batches.ts'

const REQUESTS_MAX = 8

export interface StoredTopic {
  readonly topic: string
  readonly topicId: Uuid
}

export interface TopicSummary extends StoredTopic {
  readonly partitions: number
  readonly segments: number
  readonly sizeBytes: number
  /** When a leader last described a partition; undefined if none did. */
  readonly writtenMs: number | undefined
  /** The name that its leaders wrote. It differs if the listed prefix is shorter or longer than theirs. */
  readonly writtenAs: string
}

export interface SourcePartition {
  readonly partition: RemotePartition
  /** Undefined if it is missing or corrupt. */
  readonly object: PartitionObject | undefined
  /** Where the copies ended before the segments were listed, if the leader of `object` has recorded it. */
  readonly copiedEnd: CopiedEnd | undefined
  readonly manifests: ReadonlyMap<RemoteSegment, Manifest>
  /** How many segments are left out of `manifests`, because the object lists them as extra. */
  readonly extraSegments: number
  /** One sentence for each object that cannot be read. */
  readonly damage: readonly string[]
}

/** Stores that have real directories can still list the directories of a deleted topic. */
export async function listTopicsWithObjects(store: SegmentStore): Promise<readonly StoredTopic[]> {
  const topics = new Set(await store.listTopics())
  await forEachLimited([...topics], REQUESTS_MAX, async (topic) => {
    const prefix = store.prefix + topicPathOf(topic)
    let token: string | undefined
    do {
      const page = await store.objects.list({ prefix, token, countMax: 100 })
      if (page.objects.some(({ sizeBytes }) => sizeBytes > 0)) return
      token = page.next
    } while (token !== undefined)
    topics.delete(topic)
  })
  return [...topics]
}

/** Describes each topic in a store, without reading its segments. */
export async function listStoredTopics(store: SegmentStore): Promise<readonly TopicSummary[]> {
  const summaries: TopicSummary[] = []
  for (const topic of await listTopicsWithObjects(store)) {
    const sums = { partitions: 0, segments: 0, sizeBytes: 0, writtenMs: -1, writtenAs: topic.topic }
    await forEachLimited(await store.listPartitions(topic), REQUESTS_MAX, async (partition) => {
      const object = await readObjectOrReport(store, partition, [])
      const { segments } = await store.listSegments(partition)
      sums.partitions = Math.max(
        sums.partitions,
        partition.partition + 1,
        object?.partitionCount ?? 0,
      )
      sums.writtenMs = Math.max(sums.writtenMs, object?.writtenMs ?? -1)
      sums.writtenAs = object?.topic ?? sums.writtenAs
      for (const { log, manifest } of segments) {
        if (manifest === undefined) continue
        sums.segments++
        sums.sizeBytes += log?.sizeBytes ?? 0
      }
    })
    summaries.push({
      ...topic,
      ...sums,
      writtenMs: sums.writtenMs < 0 ? undefined : sums.writtenMs,
    })
  }
  return summaries
}

/** Reads a partition's manifests. A segment without one was never complete, or is being deleted. */
export async function listSource(
  store: SegmentStore,
  partition: RemotePartition,
): Promise<SourcePartition> {
  const damage: string[] = []
  const manifests = new Map<RemoteSegment, Manifest>()
  const earlier = await readObjectOrReport(store, partition, [])
  const { segments } = await store.listSegments(partition)
  const read = new Map<ListedSegment, Manifest | string>()
  const complete = segments.filter(({ manifest }) => manifest !== undefined)
  await forEachLimited(complete, REQUESTS_MAX, async (segment) => {
    try {
      read.set(segment, await store.readManifest(segment))
    } catch (error) {
      if (!isDamage(error)) throw error
      read.set(segment, messageOf(error))
    }
  })
  // Read last: if the old cluster still runs, the object must not be older than the segments.
  const object = await readObjectOrReport(store, partition, damage)
  const extraIds = new Set(object?.extraSegmentIds)
  const own = complete.filter(({ segmentId }) => !extraIds.has(segmentId))
  // The order of the listing, not of the responses, so that each run chooses the same segments.
  for (const outcome of own.map((segment) => read.get(segment)!)) {
    if (typeof outcome === 'string') damage.push(outcome)
    else manifests.set(segmentOf(outcome), outcome)
  }
  const isSameLeader = earlier?.leaderEpoch === object?.leaderEpoch
  const copiedEnd = isSameLeader ? (earlier?.copiedEnd ?? undefined) : undefined
  const extraSegments = complete.length - own.length
  return { partition, object, copiedEnd, manifests, extraSegments, damage }
}

async function readObjectOrReport(
  store: SegmentStore,
  partition: RemotePartition,
  damage: string[],
): Promise<PartitionObject | undefined> {
  try {
    return await readPartitionObject(store, partition)
  } catch (error) {
    if (!isDamage(error)) throw error
    damage.push(messageOf(error))
    return undefined
  }
}

function segmentOf({ info, sizeBytes }: Manifest): RemoteSegment {
  const state = SegmentState.COPY_FINISHED
  return { ...info, sizeBytes, state, customMetadata: null, isTransactionIndexEmpty: false }
}
