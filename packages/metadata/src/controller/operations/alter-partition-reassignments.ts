import { failure, type NodeId, type Result, success } from '@samsa/base'
import {
  type AlterPartitionReassignmentsRequest,
  type AlterPartitionReassignmentsRequestTopicPartition,
  type AlterPartitionReassignmentsResponse,
  alterPartitionReassignmentsResponse,
  ErrorCode,
} from '@samsa/protocol'
import type { MetadataImage, PartitionImage, TopicImage } from '../../image/image.ts'
import type { ControllerOperation, MetadataRecord } from '../controller.ts'
import { partitionChange } from '../partition-change.ts'
import { partitionRules, type RuledPartition } from '../partition-rules.ts'
import { manualAssignmentRefusal } from '../placement/manual-assignment.ts'
import { isReassigning, reassignment, reverted } from '../reassignment.ts'
import { excessiveRecords, type Refusal, REQUEST_RECORDS_MAX } from '../refusal.ts'

type Request = AlterPartitionReassignmentsRequest
type Response = AlterPartitionReassignmentsResponse
type Asked = AlterPartitionReassignmentsRequestTopicPartition
/** The record that starts or cancels a reassignment; undefined if nothing changes. */
type Change = Result<MetadataRecord | undefined, Refusal>

/** Starts or cancels partition reassignments (KIP-455). Each partition succeeds or fails independently. */
export function alterPartitionReassignments(request: Request): ControllerOperation<Response> {
  return {
    name: 'alterPartitionReassignments',
    decide(image, context) {
      const ruled = partitionRules(image, context)
      const records: MetadataRecord[] = []
      const response = answered(request, (topic, asked) => {
        const change = changeOf(image, topic, asked, ruled, request.allowReplicationFactorChange)
        if (!change.ok) return change.failure
        if (change.value === undefined) return null
        if (records.length === REQUEST_RECORDS_MAX) return excessiveRecords
        records.push(change.value)
        return null
      })
      return { records, response }
    },
  }
}

/** Builds a response with the same error at the top level and for every partition. */
export function reassignmentsRefusal(request: Request, refusal: Refusal): Response {
  const { errorCode, message: errorMessage } = refusal
  return { ...answered(request, () => refusal), errorCode, errorMessage }
}

function answered(
  { topics, allowReplicationFactorChange }: Request,
  refusalOf: (topic: string, asked: Asked) => Refusal | null,
): Response {
  return alterPartitionReassignmentsResponse({
    allowReplicationFactorChange,
    errorMessage: null,
    responses: topics.map(({ name, partitions }) => ({
      name,
      partitions: partitions.map((asked) => {
        const refusal = refusalOf(name, asked)
        return {
          partitionIndex: asked.partitionIndex,
          errorCode: refusal?.errorCode ?? ErrorCode.NONE,
          errorMessage: refusal?.message ?? null,
          unknownTaggedFields: null,
        }
      }),
      unknownTaggedFields: null,
    })),
  })
}

function refuse(errorCode: number, message: string | null): Change {
  return failure({ errorCode, message })
}

function changeOf(
  image: MetadataImage,
  name: string,
  { partitionIndex, replicas }: Asked,
  ruled: RuledPartition,
  mayChangeCount: boolean,
): Change {
  const topic = image.topics.byName(name)
  if (topic === undefined) {
    const message = `Unable to find a topic named ${name}.`
    return refuse(ErrorCode.UNKNOWN_TOPIC_OR_PARTITION, message)
  }
  const partition = topic.partitions[partitionIndex]
  if (partition === undefined) {
    const message = `Unable to find partition ${name}:${partitionIndex}.`
    return refuse(ErrorCode.UNKNOWN_TOPIC_OR_PARTITION, message)
  }
  if (replicas === null) return cancelled(topic, partitionIndex, ruled)
  const refusal = manualAssignmentRefusal(image.cluster, replicas, undefined)
  if (refusal !== undefined) return failure(refusal)
  const before = settledCount(partition)
  if (!mayChangeCount && before !== replicas.length) {
    const message = `The replication factor is changed from ${before} to ${replicas.length}`
    return refuse(ErrorCode.INVALID_REPLICATION_FACTOR, message)
  }
  const targetAssignment = reassignment(partition, replicas as NodeId[])
  return success(partitionChange({ ...ruled(topic, partitionIndex), targetAssignment }))
}

/** Returns the replica count after the current reassignment completes. */
function settledCount({ replicas, removingReplicas }: PartitionImage): number {
  return replicas.length - removingReplicas.length
}

function cancelled(topic: TopicImage, partitionIndex: number, ruled: RuledPartition): Change {
  const rules = ruled(topic, partitionIndex)
  if (!isReassigning(rules.partition)) return refuse(ErrorCode.NO_REASSIGNMENT_IN_PROGRESS, null)
  const target = reverted(rules.partition)
  if (target.isUnclean && !rules.allowsUncleanElection) {
    const message =
      `Unable to revert partition assignment for ${topic.name}:${partitionIndex} because it would ` +
      'require an unclean leader election.'
    return refuse(ErrorCode.INVALID_REPLICA_ASSIGNMENT, message)
  }
  // With an empty ISR, unclean recovery compares the remaining logs instead of taking the first.
  const comparesLogs = target.isUnclean && rules.usesUncleanRecovery && target.replicas.length > 1
  const targetIsr = comparesLogs ? [] : target.isr
  return success(partitionChange({ ...rules, targetIsr, targetAssignment: target }))
}
