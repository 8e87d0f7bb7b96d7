import { assert, type NodeId } from '@samsa/base'
import {
  brokerRegistrationChangeRecord,
  type BrokerRegistrationChangeRecord,
  brokerRegistrationChangeRecordSchema,
} from '@samsa/protocol'
import { metadataRecord } from '@samsa/raft'
import type { BrokerRegistrationImage, MetadataImage } from '../../image/image.ts'
import {
  updatePartitionsThenWrite,
  writeThenUpdatePartitions,
  isLeaderless,
  isServedBy,
  type PartitionsEvent,
} from '../broker-partitions.ts'
import type { ControllerOperation, Decision, MetadataRecord } from '../controller.ts'

/**
 * Broker state transitions (Kafka's BrokerControlState). Each is a controller operation:
 *
 * | state | unfence | begin shutdown | fence |
 * | --- | --- | --- | --- |
 * | fenced | unfenced | shutting down | – |
 * | unfenced | – | shutting down | fenced |
 * | shutting down | – | – | fenced |
 *
 * Fencing and controlled shutdown do nothing for a broker that has been unregistered.
 */

/** Values of BrokerRegistrationChangeRecord's three-valued fields; 0 means unchanged. */
const NO = -1
const YES = 1
/** The BrokerRegistrationChangeRecord versions that introduced the fields `fenced` and `inControlledShutdown`. */
const FENCED_VERSION = 0
const SHUTDOWN_VERSION = 1

function change(
  broker: BrokerRegistrationImage,
  fields: Partial<BrokerRegistrationChangeRecord>,
  version: number,
): MetadataRecord {
  const record = brokerRegistrationChangeRecord({
    brokerId: broker.id,
    brokerEpoch: broker.epoch,
    ...fields,
  })
  return metadataRecord(brokerRegistrationChangeRecordSchema, record, version)
}

/** One incarnation of a broker. An operation that spans several event loop turns never affects a later incarnation. */
interface Incarnation {
  readonly id: NodeId
  readonly epoch: number
}

function registrationOf(
  { cluster }: MetadataImage,
  { id, epoch }: Incarnation,
): BrokerRegistrationImage | undefined {
  const broker = cluster.brokers.get(id)
  return broker?.epoch === epoch ? broker : undefined
}

const nothing: Decision<void> = { records: [], response: undefined }

/** Unfences a broker and elects it for the leaderless partitions that it is eligible to lead. */
export function unfenceBroker(brokerId: NodeId): ControllerOperation<void> {
  const name = 'unfenceBroker'
  return {
    name,
    decide(image, context) {
      const broker = image.cluster.brokers.get(brokerId)
      assert(broker !== undefined, `broker ${brokerId} must be registered before it is unfenced`)
      if (!broker.isFenced) return nothing
      // In the operation's first event loop turn the unfencing record is not applied yet, so treat the broker as
      // unfenced explicitly. Later turns rely on the metadata image alone, because the broker may have been fenced
      // again.
      const eventIn = (latest: MetadataImage): PartitionsEvent => ({
        event: latest === image ? { joining: brokerId } : {},
        concerns: isLeaderless,
      })
      return writeThenUpdatePartitions(
        name,
        [change(broker, { fenced: NO }, FENCED_VERSION)],
        eventIn,
      ).decide(image, context)
    },
  }
}

/** Moves all leaderships off a broker that is shutting down and removes it from every ISR. */
export function beginControlledShutdown(brokerId: NodeId): ControllerOperation<void> {
  const name = 'beginControlledShutdown'
  return {
    name,
    decide(image, context) {
      const broker = image.cluster.brokers.get(brokerId)
      if (broker === undefined) return nothing
      const announcement = broker.inControlledShutdown
        ? []
        : [change(broker, { inControlledShutdown: YES }, SHUTDOWN_VERSION)]
      const leaving = leavingOf(brokerId)
      return writeThenUpdatePartitions(
        name,
        announcement,
        (latest) => registrationOf(latest, broker) && leaving,
      ).decide(image, context)
    },
  }
}

/** Fences a broker. If `brokerEpoch` is given, only that incarnation is fenced. */
export function fenceBroker(brokerId: NodeId, brokerEpoch?: number): ControllerOperation<void> {
  const name = 'fenceBroker'
  return {
    name,
    decide(image, context) {
      const broker = image.cluster.brokers.get(brokerId)
      if (broker === undefined || (brokerEpoch ?? broker.epoch) !== broker.epoch) return nothing
      const unfencedIn = (latest: MetadataImage): BrokerRegistrationImage | undefined => {
        const registration = registrationOf(latest, broker)
        return registration?.isFenced === false ? registration : undefined
      }
      const leaving = leavingOf(brokerId)
      return updatePartitionsThenWrite(
        name,
        (latest) => unfencedIn(latest) && leaving,
        (latest) => {
          const open = unfencedIn(latest)
          const records = open === undefined ? [] : [change(open, { fenced: YES }, FENCED_VERSION)]
          return { records, response: undefined }
        },
      ).decide(image, context)
    },
  }
}

function leavingOf(brokerId: NodeId): PartitionsEvent {
  return { event: { leaving: brokerId }, concerns: isServedBy(brokerId) }
}
