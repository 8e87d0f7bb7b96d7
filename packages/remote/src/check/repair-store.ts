/** Carries out `samsa tier repair`. Each step can be repeated, and a conflict ends only after all others. */
import { assert, nodeId, sleep } from '@samsa/base'
import { Producer, valueOf } from '@samsa/client'
import { deleteObjects, listObjects } from '@samsa/object-store/core'
import {
  encodeEvent,
  type MetadataEvent,
  metadataPartitionOf,
  partitionKeyOf,
} from '../metadata/events.ts'
import { type Bookmark, checksumOf } from '../metadata/shard.ts'
import { DeletionState, METADATA_TOPIC, SegmentState } from '../metadata/types.ts'
import type { SegmentStore } from '../segments/types.ts'
import {
  BROKERS_DIRECTORY,
  CONFLICT_OBJECT,
  partitionObjectKey,
  POLL_MS,
  readOwnObject,
  REPAIR_DIRECTORY,
  REPAIR_REQUEST,
  type RepairRequest,
  type RepairResponse,
  repairResponsesOf,
  writeOwnObject,
} from '../tasks/own-objects.ts'
import { TierError } from '../work/problems.ts'
import {
  isEmpty,
  type PartitionRepair,
  planRepair,
  type RepairPlan,
  type RepairTarget,
} from './plan-repair.ts'

/** A running broker of any copy of the cluster reads the request at least twice in this time. */
const RESPONSE_WAIT_MS = 2.5 * POLL_MS
const RESPONSE_WAITS_MAX = 3
const NO_BROKER = nodeId(-1)

/** Makes the changes of a confirmed plan that are still needed, and returns them. */
export async function repairStore(
  target: RepairTarget,
  confirmed: RepairPlan,
): Promise<RepairPlan> {
  const { store } = target
  try {
    await checkOnlyUser(target)
    const plan = limitTo(confirmed, await planRepair(target))
    for (const repair of plan.partitions) await repairPartition(target, repair)
    // The broker objects may have bookmarks of the other history. Running brokers write theirs again.
    if (plan.conflict !== undefined) {
      await deleteKeys(store, await listKeys(store, BROKERS_DIRECTORY))
      await deleteKeys(store, [store.prefix + CONFLICT_OBJECT])
    }
    return plan
  } finally {
    await deleteKeys(store, await listKeys(store, REPAIR_DIRECTORY))
  }
}

const otherCopyError = (store: SegmentStore, sign: string): TierError =>
  new TierError(
    `Nothing was changed, because another copy of this cluster is using ${store.objects.location}: ${sign}. Give the ` +
      'clone its own copy of the bucket, or stop it and repair the original.',
    'REMOTE_FOREIGN_OBJECTS',
  )

/** Rejects unless all of the cluster's brokers, and no others, respond to a request in the store. */
async function checkOnlyUser(target: RepairTarget): Promise<void> {
  const { admin, client, store } = target
  const id = client.random.uuid()
  // Brokers ignore the finished deletion of a topic ID that never existed.
  const partition = { topic: METADATA_TOPIC, topicId: id, partition: 0 }
  const authored = { brokerId: NO_BROKER, eventTimestampMs: client.clock.wallMs() }
  const value = { ...partition, ...authored, state: DeletionState.FINISHED }
  const request: RepairRequest = {
    id,
    bookmark: await append(target, [{ type: 'deletion', value }]),
  }
  await writeOwnObject(store, REPAIR_REQUEST, request)
  for (let waits = 1; ; waits++) {
    await sleep(client.clock, RESPONSE_WAIT_MS)
    const responses = await readResponses(store, request)
    const foreign = responses.find(({ hasRecord }) => hasRecord === false)
    if (foreign !== undefined)
      throw otherCopyError(store, `its broker ${foreign.brokerId} is running`)
    const { brokers } = await admin.describeCluster()
    // All are named, because one that is cut off from the controller can hold up others.
    const silentIds = [
      ...responses.filter(({ hasRecord }) => hasRecord === null).map(({ brokerId }) => brokerId),
      ...brokers
        .map((it) => it.nodeId)
        .filter((one) => !responses.some((it) => it.brokerId === one)),
    ].sort((one, other) => one - other)
    if (silentIds.length === 0) return
    if (waits >= RESPONSE_WAITS_MAX)
      throw new TierError(
        `Nothing was changed, because broker ${silentIds.join(' or ')} has not confirmed that it uses ${store.objects.location}. ` +
          `Check that it runs this release, writes to this store and prefix, reaches the controller, and can read ${METADATA_TOPIC}.`,
      )
  }
}

async function readResponses(
  store: SegmentStore,
  request: RepairRequest,
): Promise<RepairResponse[]> {
  const keys = await listKeys(store, repairResponsesOf(request))
  const responses = await Promise.all(
    keys.map((key) => readOwnObject<RepairResponse>(store, key.slice(store.prefix.length))),
  )
  const intact = responses.flatMap((response) => response ?? [])
  const current = await readOwnObject<RepairRequest>(store, REPAIR_REQUEST)
  if (intact.length === keys.length && current?.id === request.id) return intact
  throw new TierError(
    'Nothing was changed, because another "samsa tier repair" is running. Try again when it has ended.',
  )
}

/** Keeps what both plans have, so nothing is changed that was not confirmed or that a broker was still working on. */
function limitTo(confirmed: RepairPlan, current: RepairPlan): RepairPlan {
  const byKey = new Map(confirmed.partitions.map((it) => [partitionKeyOf(it.partition), it]))
  const partitions = current.partitions.flatMap((now): PartitionRepair[] => {
    const before = byKey.get(partitionKeyOf(now.partition))
    // Brokers of an earlier release do not respond to the request, but their writes show.
    if (
      now.foreignObject !== undefined &&
      now.foreignObject.writtenMs !== before?.foreignObject?.writtenMs
    )
      throw new TierError(
        `Nothing was changed, because topic ${now.partition.topic} or its objects changed meanwhile. Check that no ` +
          'other copy of this cluster is running, and try again.',
      )
    if (before?.isInCluster !== now.isInCluster) return []
    const segmentIds = new Set([...before.extra, ...before.forgotten].map((it) => it.segmentId))
    const uploadIds = new Set(before.uploads.map(({ id }) => id))
    const isStartConfirmed = (now.logStartOffset ?? 0) <= (before.logStartOffset ?? 0)
    const repair = {
      ...now,
      extra: now.extra.filter(({ segmentId }) => segmentIds.has(segmentId)),
      forgotten: now.forgotten.filter(({ segmentId }) => segmentIds.has(segmentId)),
      uploads: now.uploads.filter(({ id }) => uploadIds.has(id)),
      logStartOffset: isStartConfirmed ? now.logStartOffset : before.logStartOffset,
    }
    return isEmpty(repair) ? [] : [repair]
  })
  return { ...current, partitions }
}

async function repairPartition(target: RepairTarget, repair: PartitionRepair): Promise<void> {
  const { admin, client, store } = target
  const { extra, forgotten, logStartOffset: beforeOffset, partition } = repair
  if (beforeOffset !== undefined) {
    assert(repair.isInCluster, 'a topic of the same name must keep its records')
    valueOf((await admin.deleteRecords([{ ...partition, beforeOffset }]))[0]!)
  }
  for (const upload of repair.uploads) await store.objects.abortUpload(upload)
  const [failure] = await store.delete([...extra, ...forgotten])
  if (failure !== undefined) throw new TierError(failure.message)
  const authored = { brokerId: NO_BROKER, eventTimestampMs: client.clock.wallMs() }
  const events = forgotten.flatMap((segment) =>
    [SegmentState.DELETE_STARTED, SegmentState.DELETE_FINISHED].map((state): MetadataEvent => ({
      type: 'update',
      value: { ...segment, ...authored, state },
    })),
  )
  if (events.length > 0) await append(target, events)
  // Last, because after an interruption only this object shows that the cluster wrote the directory.
  if (repair.foreignObject !== undefined)
    await deleteKeys(store, [partitionObjectKey(store, partition)])
}

/** Writes records about one partition to the metadata topic, and returns the last one's bookmark. */
async function append(
  { admin, client }: RepairTarget,
  events: readonly MetadataEvent[],
): Promise<Bookmark> {
  const { topicId, partitions } = await admin.describeTopic(METADATA_TOPIC)
  const partition = metadataPartitionOf(events[0]!.value, partitions.length)
  const values = events.map(encodeEvent)
  await using producer = new Producer(client)
  const positions = await producer.sendAll(
    values.map((value) => ({ topic: METADATA_TOPIC, partition, value })),
  )
  const { offset } = positions.at(-1)!
  return {
    topicId,
    partitionCount: partitions.length,
    partition,
    offset,
    crc32: checksumOf(values.at(-1)!),
  }
}

async function listKeys(store: SegmentStore, directory: string): Promise<string[]> {
  return (await listObjects(store.objects, store.prefix + directory)).map(({ key }) => key)
}

async function deleteKeys(store: SegmentStore, keys: readonly string[]): Promise<void> {
  const [failure] = await deleteObjects(store.objects, keys)
  if (failure !== undefined) throw new TierError(failure.message)
}
