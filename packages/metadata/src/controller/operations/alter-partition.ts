import { type NodeId, nodeId, type Uuid } from '@samsa/base'
import {
  type AlterPartitionRequest,
  type AlterPartitionRequestTopicPartition,
  type AlterPartitionResponse,
  alterPartitionResponse,
  alterPartitionResponseTopic,
  type AlterPartitionResponseTopicPartition,
  alterPartitionResponseTopicPartition,
  ErrorCode,
  type PartitionChangeRecord,
} from '@samsa/protocol'
import { NO_LEADER_CHANGE, NO_RECOVERY_CHANGE } from '../../delta/topics-delta-builder.ts'
import type { ClusterImage, MetadataImage, PartitionImage, TopicImage } from '../../image/image.ts'
import { RECOVERED, RECOVERING } from '../../image/unclean-elections.ts'
import type { ControllerOperation, DecisionContext, MetadataRecord } from '../controller.ts'
import { TURN_PARTITIONS_MAX } from '../parts.ts'
import { partitionChange } from '../partition-change.ts'
import { partitionRules, type RuledPartition } from '../partition-rules.ts'
import { isActive } from '../placement/new-partition.ts'

type Asked = AlterPartitionRequestTopicPartition
type Answered = AlterPartitionResponseTopicPartition

/** A proposed ISR member, with the broker epoch that the leader knows for it, or −1. */
interface InSyncReplica {
  readonly id: NodeId
  readonly brokerEpoch: number
}

/** Disables the broker epoch check, for requests from before KIP-903. */
const ANY_EPOCH = -1

/**
 * Handles a partition leader's ISR update (KIP-497). Each partition succeeds or fails independently.
 *
 * | error | cause |
 * | --- | --- |
 * | STALE_BROKER_EPOCH | the broker has registered again or is not registered; fails the whole request |
 * | UNKNOWN_TOPIC_ID, UNKNOWN_TOPIC_OR_PARTITION | the topic was deleted |
 * | NOT_CONTROLLER | the leader has newer state, so another controller is active |
 * | FENCED_LEADER_EPOCH | a leader election has happened |
 * | INVALID_UPDATE_VERSION | the partition epoch has changed |
 * | INELIGIBLE_REPLICA | a replica is fenced, is shutting down, or has restarted since its last fetch |
 * | INVALID_REQUEST | the sender is not the leader, or the ISR is invalid |
 * | NEW_LEADER_ELECTED | the update was applied and completed a reassignment that changed the leader |
 */
export function alterPartition(
  request: AlterPartitionRequest,
): ControllerOperation<AlterPartitionResponse> {
  const asked = request.topics.flatMap(({ topicId, partitions }) =>
    partitions.map((partition) => ({ topicId, partition })),
  )
  return altering(request, asked, [])
}

interface AskedOfTopic {
  readonly topicId: Uuid
  readonly partition: Asked
}

/** `results` holds the responses for the first partitions of `requested`, handled in earlier event loop turns. */
function altering(
  request: AlterPartitionRequest,
  asked: readonly AskedOfTopic[],
  answered: readonly Answered[],
): ControllerOperation<AlterPartitionResponse> {
  const brokerId = nodeId(request.brokerId)
  return {
    name: 'alterPartition',
    decide(image, context) {
      if (image.cluster.brokers.get(brokerId)?.epoch !== request.brokerEpoch) {
        const errorCode = ErrorCode.STALE_BROKER_EPOCH
        return { records: [], response: alterPartitionResponse({ errorCode }) }
      }
      const turn = new Altering(image, context, brokerId)
      const now = asked.slice(answered.length, answered.length + TURN_PARTITIONS_MAX)
      const answers = [
        ...answered,
        ...now.map(({ topicId, partition }) => turn.alter(image.topics.byId(topicId), partition)),
      ]
      const { records } = turn
      return answers.length < asked.length
        ? { records, rest: altering(request, asked, answers), isAtomic: false }
        : { records, response: responseOf(request, answers), isAtomic: false }
    },
  }
}

function responseOf(
  { topics }: AlterPartitionRequest,
  answers: readonly Answered[],
): AlterPartitionResponse {
  let from = 0
  return alterPartitionResponse({
    topics: topics.map(({ topicId, partitions: { length } }) => {
      from += length
      return alterPartitionResponseTopic({
        topicId,
        partitions: answers.slice(from - length, from),
      })
    }),
  })
}

class Altering {
  readonly records: MetadataRecord[]
  readonly #cluster: ClusterImage
  readonly #leaderId: NodeId
  readonly #ruled: RuledPartition
  /** The previous states of the partitions changed so far. Needed because a request may name a partition twice. */
  readonly #changed: Set<PartitionImage>

  constructor(image: MetadataImage, context: DecisionContext, leaderId: NodeId) {
    this.records = []
    this.#cluster = image.cluster
    this.#leaderId = leaderId
    this.#ruled = partitionRules(image, context)
    this.#changed = new Set()
  }

  alter(topic: TopicImage | undefined, asked: Asked): Answered {
    const { partitionIndex } = asked
    if (topic === undefined) return refused(partitionIndex, ErrorCode.UNKNOWN_TOPIC_ID)
    const partition = topic.partitions[partitionIndex]
    if (partition === undefined) return refused(partitionIndex, UNKNOWN_PARTITION)
    const isr = inSyncReplicasOf(asked)
    const errorCode =
      this.#stateRefusal(partition, asked) ??
      isrRefusal(partition, asked, isr) ??
      (isr.every((replica) => this.#isEligible(replica)) ? null : ErrorCode.INELIGIBLE_REPLICA)
    if (errorCode !== null) return refused(partitionIndex, errorCode)
    const record = partitionChange({
      ...this.#ruled(topic, partitionIndex),
      targetIsr: isr.map(({ id }) => id),
      targetLeaderRecoveryState: asked.leaderRecoveryState,
    })
    if (record === undefined) return stateOf(partitionIndex, partition)
    this.records.push(record)
    this.#changed.add(partition)
    const change = record.message as PartitionChangeRecord
    return change.leader === NO_LEADER_CHANGE || change.leader === this.#leaderId
      ? stateOf(partitionIndex, partition, change)
      : refused(partitionIndex, ErrorCode.NEW_LEADER_ELECTED)
  }

  /** Returns an error code if the request's leader or epochs do not match the partition's current state. */
  #stateRefusal(partition: PartitionImage, asked: Asked): number | null {
    const { leader, leaderEpoch, partitionEpoch } = partition
    // The broker got this state from a newer controller that this node does not know about yet.
    if (asked.leaderEpoch > leaderEpoch || asked.partitionEpoch > partitionEpoch) {
      return ErrorCode.NOT_CONTROLLER
    }
    if (asked.leaderEpoch < leaderEpoch) return ErrorCode.FENCED_LEADER_EPOCH
    if (leader !== this.#leaderId) return ErrorCode.INVALID_REQUEST
    const isChanged = asked.partitionEpoch < partitionEpoch || this.#changed.has(partition)
    return isChanged ? ErrorCode.INVALID_UPDATE_VERSION : null
  }

  #isEligible({ id, brokerEpoch }: InSyncReplica): boolean {
    if (!isActive(this.#cluster, id)) return false
    return brokerEpoch === ANY_EPOCH || brokerEpoch === this.#cluster.brokers.get(id)?.epoch
  }
}

const UNKNOWN_PARTITION = ErrorCode.UNKNOWN_TOPIC_OR_PARTITION

/** Request versions before KIP-903 carry only broker ids, without epochs. */
function inSyncReplicasOf({ newIsr, newIsrWithEpochs }: Asked): readonly InSyncReplica[] {
  return [
    ...newIsr.map((id) => ({ id: nodeId(id), brokerEpoch: ANY_EPOCH })),
    ...newIsrWithEpochs.map(({ brokerId, brokerEpoch }) => ({ id: nodeId(brokerId), brokerEpoch })),
  ]
}

/** Returns INVALID_REQUEST if the proposed ISR or recovery state is invalid, regardless of broker liveness. */
function isrRefusal(
  { leader, leaderRecoveryState, replicas }: PartitionImage,
  asked: Asked,
  isr: readonly InSyncReplica[],
): number | null {
  const ids = new Set(isr.map(({ id }) => id))
  const areReplicas = ids.size === isr.length && isr.every(({ id }) => replicas.includes(id))
  const isLeaderInSync = ids.has(leader)
  const isRecovering = asked.leaderRecoveryState === RECOVERING
  const isStateKnown = isRecovering || asked.leaderRecoveryState === RECOVERED
  // Only an election can start leader recovery, and the ISR contains only the leader until recovery ends.
  const isStatePossible = !isRecovering || (leaderRecoveryState === RECOVERING && ids.size === 1)
  return areReplicas && isLeaderInSync && isStateKnown && isStatePossible
    ? null
    : ErrorCode.INVALID_REQUEST
}

function refused(partitionIndex: number, errorCode: number): Answered {
  return alterPartitionResponseTopicPartition({ partitionIndex, errorCode })
}

/** Builds the response from the partition's state after applying `change`, if any. The leader is unchanged. */
function stateOf(
  partitionIndex: number,
  partition: PartitionImage,
  change?: PartitionChangeRecord,
): Answered {
  const { leader: leaderId, leaderEpoch, partitionEpoch } = partition
  const isNewEpoch = change !== undefined && change.leader !== NO_LEADER_CHANGE
  const recoveryState = change?.leaderRecoveryState ?? NO_RECOVERY_CHANGE
  return alterPartitionResponseTopicPartition({
    partitionIndex,
    leaderId,
    leaderEpoch: isNewEpoch ? leaderEpoch + 1 : leaderEpoch,
    isr: [...(change?.isr ?? partition.isr)],
    leaderRecoveryState:
      recoveryState === NO_RECOVERY_CHANGE ? partition.leaderRecoveryState : recoveryState,
    partitionEpoch: change === undefined ? partitionEpoch : partitionEpoch + 1,
  })
}
