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

/** A replica that is to be in sync, in the life that the leader knows; −1 when it knows none. */
interface InSyncReplica {
  readonly id: NodeId
  readonly brokerEpoch: number
}

/** A broker epoch that is not compared: the request comes from before KIP-903. */
const ANY_EPOCH = -1

/**
 * A leader says who is in sync with it (KIP-497), each partition for itself. What is refused:
 *
 * | | |
 * | --- | --- |
 * | STALE_BROKER_EPOCH | the broker has registered anew, or is not registered: all of the request |
 * | UNKNOWN_TOPIC_ID, UNKNOWN_TOPIC_OR_PARTITION | deleted meanwhile |
 * | NOT_CONTROLLER | the leader knows a later state: another controller is active |
 * | FENCED_LEADER_EPOCH | there has been an election |
 * | INVALID_UPDATE_VERSION | the partition has changed otherwise |
 * | INELIGIBLE_REPLICA | a replica is fenced, stops, or lives again since the leader has heard of it |
 * | INVALID_REQUEST | not the leader, or an ISR that there cannot be |
 * | NEW_LEADER_ELECTED | done: it has ended a move, after which another replica leads |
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

/** `answered` are the answers of those that earlier turns have decided on, the first ones of `asked`. */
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
  /** By the state that was theirs: a request may name a partition twice. */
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

  /** Why the request is not about the partition as it is. */
  #stateRefusal(partition: PartitionImage, asked: Asked): number | null {
    const { leader, leaderEpoch, partitionEpoch } = partition
    // The broker has it from a controller that this one has not heard of yet.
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

/** Versions before KIP-903 have ids alone. */
function inSyncReplicasOf({ newIsr, newIsrWithEpochs }: Asked): readonly InSyncReplica[] {
  return [
    ...newIsr.map((id) => ({ id: nodeId(id), brokerEpoch: ANY_EPOCH })),
    ...newIsrWithEpochs.map(({ brokerId, brokerEpoch }) => ({ id: nodeId(brokerId), brokerEpoch })),
  ]
}

/** Why no partition could have such an ISR, whoever is alive. */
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
  // Only an election begins a recovery, and nobody is in sync before it has ended.
  const isStatePossible = !isRecovering || (leaderRecoveryState === RECOVERING && ids.size === 1)
  return areReplicas && isLeaderInSync && isStateKnown && isStatePossible
    ? null
    : ErrorCode.INVALID_REQUEST
}

function refused(partitionIndex: number, errorCode: number): Answered {
  return alterPartitionResponseTopicPartition({ partitionIndex, errorCode })
}

/** The state of a partition, after `change` where there is one; the leader stays. */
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
