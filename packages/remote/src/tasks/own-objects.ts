import { type LeaderEpoch, type NodeId, type Offset, tryParseObject, type Uuid } from '@samsa/base'
import { readObject } from '@samsa/object-store/core'
import type { Bookmark } from '../metadata/shard.ts'
import type { EpochStart } from '../metadata/types.ts'
import { type RemotePartition, type SegmentStore, SegmentStoreError } from '../segments/types.ts'
import { decodeCheckedJson, encodeCheckedJson } from '../work/checked-json.ts'
import { codeOf } from '../work/problems.ts'

// The formats are in docs/formats/remote-objects.md.
export const CLUSTER_OBJECT = 'samsa-cluster.json'
export const PARTITION_OBJECT = 'samsa-partition.json'
export const OBJECT_BYTES_MAX: number = 16 * 1024 * 1024
export const CONFLICT_OBJECT = 'samsa-conflict.json'
export const BROKERS_DIRECTORY = 'samsa-brokers/'
export const REPAIR_DIRECTORY = 'samsa-repair/'
export const REPAIR_REQUEST: string = `${REPAIR_DIRECTORY}request.json`
/** A running broker reads its own object and the repair request this often. */
export const POLL_MS = 5000

export const brokerObjectName = (id: NodeId): string => `${BROKERS_DIRECTORY}${id}.json`

export interface BrokerObject {
  readonly clusterId: string
  readonly incarnationId: Uuid
  readonly brokerEpoch: number
  /** The brokers that were registered at the time of the write. */
  readonly knownIncarnationIds: readonly Uuid[]
  /** For each partition of the metadata topic that the broker has led, the last record that it read as the leader. */
  readonly bookmarks: readonly Bookmark[]
}

export interface RepairRequest {
  readonly id: Uuid
  /** A record that the command has just written, so only the cluster that it repairs has it. */
  readonly bookmark: Bookmark
}

export interface RepairResponse {
  readonly brokerId: NodeId
  /** Null until the broker has looked for the request's record. */
  readonly hasRecord: boolean | null
}

export const repairResponsesOf = ({ id }: RepairRequest): string => `${REPAIR_DIRECTORY}${id}/`

/** Reads an object whose name follows the prefix. Returns undefined if it is missing, and null if it is unreadable. */
export async function readOwnObject<Content>(
  store: SegmentStore,
  name: string,
  signal?: AbortSignal,
): Promise<Content | null | undefined> {
  const bytes = await readObject(store.objects, store.prefix + name, OBJECT_BYTES_MAX, signal)
  if (bytes === undefined) return undefined
  const decoded = decodeCheckedJson(bytes)
  return typeof decoded === 'object' ? (decoded.content as Content) : null
}

export function writeOwnObject(
  store: SegmentStore,
  name: string,
  content: object,
  signal?: AbortSignal,
): Promise<void> {
  return store.objects.put(store.prefix + name, encodeCheckedJson(content), signal)
}

/** Returns the evidence of a clone that a broker has saved, if any. */
export async function readConflict(
  store: SegmentStore,
  signal?: AbortSignal,
): Promise<string | undefined> {
  const conflict = await readOwnObject<{ evidence: string }>(store, CONFLICT_OBJECT, signal)
  return conflict === null ? `${CONFLICT_OBJECT} exists` : conflict?.evidence
}

export interface GroupOffset {
  readonly groupId: string
  readonly offset: number
  readonly metadata: string
}

export interface CopiedEnd {
  /** The offset after the last one that was copied. */
  readonly offset: Offset
  /** Of the transactions that cross `offset`, these were aborted and the others committed. Null if that is unknown. */
  readonly abortedProducerIds: readonly string[] | null
}

/** What a restore needs besides the segments, as the partition's leader last saw it. */
export interface PartitionObject extends RemotePartition {
  readonly clusterId: string
  readonly partitionCount: number
  readonly configs: Readonly<Record<string, string>>
  readonly brokerId: NodeId
  readonly leaderEpoch: LeaderEpoch
  readonly leaderEpochs: readonly EpochStart[]
  readonly logStartOffset: Offset
  readonly highWatermark: Offset
  /** Null if nothing is copied. Earlier builds omit it. */
  readonly copiedEnd?: CopiedEnd | null
  readonly groupOffsets: readonly GroupOffset[]
  /** Segments in the directory that are not part of the writer's log, and so are not restored. Earlier builds omit it. */
  readonly extraSegmentIds?: readonly Uuid[]
  readonly writtenMs: number
  /** The last record of the metadata topic that the writer had read. A clone of the cluster does not have it. */
  readonly bookmark: Bookmark | null
}

export function clusterIdIn(bytes: Uint8Array): string | undefined {
  const clusterId = tryParseObject(Buffer.from(bytes).toString())?.['clusterId']
  return typeof clusterId === 'string' ? clusterId : undefined
}

export function readClusterObject(
  store: SegmentStore,
  signal?: AbortSignal,
): Promise<Uint8Array | undefined> {
  return readObject(store.objects, store.prefix + CLUSTER_OBJECT, OBJECT_BYTES_MAX, signal)
}

/** Returns the ID of the cluster that owns the prefix; undefined if the object is missing or corrupt. */
export async function readClusterId(
  store: SegmentStore,
  signal?: AbortSignal,
): Promise<string | undefined> {
  const bytes = await readClusterObject(store, signal)
  return bytes && clusterIdIn(bytes)
}

export const partitionObjectKey = (store: SegmentStore, partition: RemotePartition): string =>
  store.directoryOf(partition) + PARTITION_OBJECT

/** Returns undefined if there is none. Rejects with REMOTE_OBJECT_CORRUPT or REMOTE_OBJECT_UNSUPPORTED. */
export async function readPartitionObject(
  store: SegmentStore,
  partition: RemotePartition,
  signal?: AbortSignal,
): Promise<PartitionObject | undefined> {
  const key = partitionObjectKey(store, partition)
  const bytes = await readObject(store.objects, key, OBJECT_BYTES_MAX, signal)
  if (bytes === undefined) return undefined
  const decoded = decodeCheckedJson(bytes)
  if (typeof decoded === 'object') return decoded.content as PartitionObject
  const where = `${key} in ${store.objects.location}`
  if (decoded === 'corrupt')
    throw new SegmentStoreError('REMOTE_OBJECT_CORRUPT', `${where} is corrupt.`)
  const message = `${where} was written by a newer release. Upgrade, or delete that object.`
  throw new SegmentStoreError('REMOTE_OBJECT_UNSUPPORTED', message)
}

/** Like `readPartitionObject`, but an object that is corrupt in two reads counts as missing, so that it is replaced. */
export async function readIntactPartitionObject(
  store: SegmentStore,
  partition: RemotePartition,
  signal?: AbortSignal,
): Promise<PartitionObject | undefined> {
  for (let attempt = 0; attempt < 2; attempt++) {
    try {
      return await readPartitionObject(store, partition, signal)
    } catch (error) {
      if (codeOf(error) !== 'REMOTE_OBJECT_CORRUPT') throw error
    }
  }
  return undefined
}

export function writePartitionObject(
  store: SegmentStore,
  object: PartitionObject,
  signal?: AbortSignal,
): Promise<void> {
  return store.objects.put(partitionObjectKey(store, object), encodeCheckedJson(object), signal)
}
