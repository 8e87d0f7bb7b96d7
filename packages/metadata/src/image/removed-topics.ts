import type { Uuid } from '@samsa/base'
import { resourceType } from '@samsa/config'
import {
  type ConfigRecord,
  configRecordSchema,
  type PartitionRecord,
  partitionRecordSchema,
  type RemoveTopicRecord,
  removeTopicRecordSchema,
  type TopicRecord,
  topicRecordSchema,
} from '@samsa/protocol'
import type { MetadataRecord } from '@samsa/raft'
import type { MetadataImage } from './image.ts'

const REMOTE_KEY = 'remote.storage.enable'
/** The most removals that wait for `take`. Further ones are dropped, which only leaves their objects in the bucket. */
const REMOVED_MAX = 100_000

export interface RemovedTopic {
  readonly name: string
  readonly id: Uuid
  partitionCount: number
  wasTiered: boolean
}

/**
 * Collects the topics that a RemoveTopicRecord has removed, including those replayed at the start. A metadata delta
 * also lists topics that a snapshot merely lacks, which is no reason to delete their remote segments.
 */
export class RemovedTopics {
  readonly #byId = new Map<Uuid, RemovedTopic>()
  readonly #byName = new Map<string, RemovedTopic>()
  #removed: RemovedTopic[] = []

  /** Returns, once each, the removed topics that this image no longer has. */
  take({ topics }: MetadataImage): readonly RemovedTopic[] {
    const gone = this.#removed.filter(({ id }) => topics.byId(id) === undefined)
    if (gone.length > 0) this.#removed = this.#removed.filter(({ id }) => topics.byId(id))
    return gone
  }

  replay({ type, message }: MetadataRecord): void {
    if (type === topicRecordSchema.type) {
      const { name, topicId: id } = message as TopicRecord
      this.#add({ name, id, partitionCount: 0, wasTiered: false })
    } else if (type === partitionRecordSchema.type) {
      const { partitionId, topicId } = message as PartitionRecord
      const topic = this.#byId.get(topicId)
      if (topic !== undefined)
        topic.partitionCount = Math.max(topic.partitionCount, partitionId + 1)
    } else if (type === configRecordSchema.type) this.#configure(message as ConfigRecord)
    else if (type === removeTopicRecordSchema.type) this.#remove(message as RemoveTopicRecord)
  }

  loadSnapshot({ configs, topics }: MetadataImage): void {
    this.#byId.clear()
    this.#byName.clear()
    for (const { id, name, partitions } of topics.values()) {
      const wasTiered = isTrue(configs.of(resourceType.topic, name).get(REMOTE_KEY))
      this.#add({ name, id, partitionCount: partitions.length, wasTiered })
    }
  }

  #add(topic: RemovedTopic): void {
    this.#byId.set(topic.id, topic)
    this.#byName.set(topic.name, topic)
  }

  #configure({ name, resourceName, resourceType: type, value }: ConfigRecord): void {
    if (type !== resourceType.topic || name !== REMOTE_KEY) return
    const topic = this.#byName.get(resourceName)
    if (topic !== undefined) topic.wasTiered = isTrue(value)
  }

  #remove({ topicId }: RemoveTopicRecord): void {
    const topic = this.#byId.get(topicId)
    if (topic === undefined) return
    this.#byId.delete(topicId)
    if (this.#byName.get(topic.name) === topic) this.#byName.delete(topic.name)
    if (this.#removed.length < REMOVED_MAX) this.#removed.push(topic)
  }
}

const isTrue = (text: string | null | undefined): boolean => text?.trim().toLowerCase() === 'true'
