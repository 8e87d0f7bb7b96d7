/** What bidirectional mode remembers about a topic, in an annotation of its KafkaTopic. No I/O. */
import { tryParseJson } from '@samsa/base'
import type { Fields } from '../kube/objects.ts'
import { annotation } from '../resources/labels.ts'
import type { KafkaTopic } from '../resources/topic.ts'
import { canonicalJson } from '../runtime/digest.ts'
import { claimedName } from './claims.ts'

export interface TopicState {
  readonly partitions: number
  /** Undefined if the topic has only been seen during a reassignment. */
  readonly replicas?: number | undefined
  readonly configs: Readonly<Record<string, string>>
}

/** A topic as the operator last saw it in Kafka. Whatever differs in the spec is a change that was made there. */
export interface SyncRecord extends TopicState {
  readonly topic: string
  readonly topicId: string
  /** The ID of the marker topic, which is different in another cluster and after a cluster has lost its data. */
  readonly markerId: string
  /** The resource's UID, which a copy does not share. Absent while the operator creates the resource. */
  readonly uid?: string | undefined
  /** Config changes that the operator is about to send to Kafka. Null stands for a removal. */
  readonly sent?: Readonly<Record<string, string | null>> | undefined
  /** Set once the topic is known to be deleted. The resource is then deleted, whatever happens in Kafka later. */
  readonly isGone?: boolean
}

export function hasRecord({ metadata }: KafkaTopic): boolean {
  return metadata.annotations?.[annotation.syncedTopic] !== undefined
}

/** Reads a KafkaTopic's record. One that is damaged or describes another topic counts as missing. */
export function recordOf(resource: KafkaTopic): SyncRecord | undefined {
  const record = tryParseJson(resource.metadata.annotations?.[annotation.syncedTopic] ?? 'null')
  return isRecord(record) && record.topic === claimedName(resource) ? record : undefined
}

/** Reads a KafkaTopic's record, unless it was copied from another resource, for example through a backup. */
export function ownRecordOf(resource: KafkaTopic): SyncRecord | undefined {
  const record = recordOf(resource)
  return record?.uid === undefined || record.uid === resource.metadata.uid ? record : undefined
}

/** Returns the annotations that store a record. */
export function annotationsOf(record: SyncRecord): Readonly<Record<string, string>> {
  return { [annotation.syncedTopic]: canonicalJson(record) }
}

const isFields = (value: unknown): value is Fields => typeof value === 'object' && value !== null
const isText = (value: unknown): value is string => typeof value === 'string'

function isRecord(value: unknown): value is SyncRecord {
  if (!isFields(value)) return false
  const { topicId, markerId, partitions, replicas = 0, configs, sent = {} } = value
  return (
    isText(topicId) &&
    isText(markerId) &&
    [partitions, replicas].every(Number.isInteger) &&
    isFields(configs) &&
    Object.values(configs).every(isText) &&
    isFields(sent) &&
    Object.values(sent).every((one) => one === null || isText(one))
  )
}
