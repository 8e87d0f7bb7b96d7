import { NO_NODE_ID, type NodeId } from '@samsa/base'
import type { MetadataImage, PartitionImage } from '../image/image.ts'
import type {
  ControllerOperation,
  Decision,
  DecisionContext,
  MetadataRecord,
} from './controller.ts'
import { partitionChange } from './partition-change.ts'
import { partitionRules } from './partition-rules.ts'
import { TURN_PARTITIONS_MAX } from './parts.ts'
import { isActive } from './placement/new-partition.ts'

/** What partitions have to respond to; undefined where it does not happen. */
export interface LeaderEvent {
  /** Leaves every ISR and leads nothing. */
  readonly leaving?: NodeId
  /** Counts as active although the image still has it fenced. */
  readonly joining?: NodeId
  /** Lost what it had not synced: leaves every ISR and every ELR. */
  readonly uncleanlyStopped?: NodeId
  /** The first replica is to lead again. */
  readonly prefersFirstReplica?: boolean
}

/** What happens, and to which partitions: those that have changed for it are concerned no more. */
export interface PartitionsEvent {
  readonly event: LeaderEvent
  concerns(partition: PartitionImage): boolean
}

/** By topic name and number. */
interface Place {
  readonly topic: string
  readonly partition: number
}

const FIRST: Place = { topic: '', partition: 0 }

interface PartitionChanges {
  readonly records: MetadataRecord[]
  /** Where to go on; undefined when all partitions have been looked at. */
  readonly next: Place | undefined
}

/** Whoever leads or is in sync on the broker; the last of an ISR stays in it without ELR, and is done with. */
export function isServedBy(brokerId: NodeId): (partition: PartitionImage) => boolean {
  return ({ isr, leader }) => isr.includes(brokerId) && (isr.length > 1 || leader === brokerId)
}

/**
 * Takes a broker from its partitions and then writes of its end what `last` says, so that a crash in
 * between leaves a broker that others will find silent. Partitions change in parts, and meanwhile others
 * may give it something again: only a look at all of them in one turn is the last one.
 */
export function afterLeaving<Response>(
  name: string,
  eventIn: (image: MetadataImage) => PartitionsEvent | undefined,
  last: (image: MetadataImage, context: DecisionContext) => Decision<Response>,
): ControllerOperation<Response> {
  const from = (place: Place): ControllerOperation<Response> => ({
    name,
    decide(image, context) {
      const { records, next } = partitionChanges(image, context, eventIn(image), place)
      if (next !== undefined || place !== FIRST) {
        return { records, rest: from(next ?? FIRST), isAtomic: false }
      }
      const nextOffset = context.nextOffset + records.length
      const end = last(image, { ...context, nextOffset })
      return { ...end, records: [...records, ...end.records], isAtomic: false }
    },
  })
  return from(FIRST)
}

/**
 * Writes what has happened to a broker, and then changes its partitions by that, in parts. `eventIn` sees the
 * image without the announcement in the first part, and with it in the others.
 */
export function beforePartitions(
  name: string,
  announcement: readonly MetadataRecord[],
  eventIn: (image: MetadataImage) => PartitionsEvent | undefined,
): ControllerOperation<void> {
  const from = (place: Place, before: readonly MetadataRecord[]): ControllerOperation<void> => ({
    name,
    decide(image, context) {
      const changes = partitionChanges(image, context, eventIn(image), place)
      const records = [...before, ...changes.records]
      return changes.next === undefined
        ? { records, response: undefined, isAtomic: false }
        : { records, rest: from(changes.next, []), isAtomic: false }
    },
  })
  return from(FIRST, announcement)
}

/** Without an event nothing changes. */
function partitionChanges(
  image: MetadataImage,
  context: DecisionContext,
  concerned: PartitionsEvent | undefined,
  from: Place,
): PartitionChanges {
  const records: MetadataRecord[] = []
  if (concerned === undefined) return { records, next: undefined }
  const { cluster, topics } = image
  const { leaving, joining, uncleanlyStopped, prefersFirstReplica = false } = concerned.event
  const ruled = partitionRules(
    image,
    context,
    (id) => id !== leaving && id !== uncleanlyStopped && (id === joining || isActive(cluster, id)),
  )
  let count = 0
  for (const topic of topics.ascending(from.topic)) {
    const first = topic.name === from.topic ? from.partition : 0
    for (let partitionId = first; partitionId < topic.partitions.length; partitionId++) {
      const partition = topic.partitions[partitionId]!
      if (!concerned.concerns(partition)) continue
      if (count === TURN_PARTITIONS_MAX) {
        return { records, next: { topic: topic.name, partition: partitionId } }
      }
      count += 1
      const record = partitionChange({
        ...ruled(topic, partitionId),
        prefersFirstReplica,
        uncleanReplica: uncleanlyStopped,
        targetIsr: partition.isr.filter((id) => id !== leaving && id !== uncleanlyStopped),
      })
      if (record !== undefined) records.push(record)
    }
  }
  return { records, next: undefined }
}

export const isLeaderless = ({ leader }: PartitionImage): boolean => leader === NO_NODE_ID
