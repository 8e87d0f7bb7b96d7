import type { NodeId } from '@samsa/base'
import {
  type ElectLeadersRequest,
  type ElectLeadersResponse,
  electLeadersResponse,
  type ElectLeadersResponseReplicaElectionResult,
  type ElectLeadersResponseReplicaElectionResultPartitionResult,
  ErrorCode,
  mostCompleteReplicas,
} from '@samsa/protocol'
import type { MetadataImage, PartitionImage } from '../../image/image.ts'
import type { ControllerOperation, DecisionContext, MetadataRecord } from '../controller.ts'
import { partitionChange } from '../partition-change.ts'
import { partitionRules, type PartitionRulesLookup } from '../partition-rules.ts'
import { excessiveRecords, type ApiError, REQUEST_RECORDS_MAX } from '../api-error.ts'
import type { RecoveryReplica } from '../unclean-recovery.ts'
import { reportedReplicas, skipUsedEpochs } from './recover-partitions.ts'

const PREFERRED = 0
const UNCLEAN = 1

const notNeeded: ApiError = {
  errorCode: ErrorCode.ELECTION_NOT_NEEDED,
  message: 'Leader election not needed for topic partition.',
}

const noPreferredLeader: ApiError = {
  errorCode: ErrorCode.PREFERRED_LEADER_NOT_AVAILABLE,
  message: 'The preferred leader was not available.',
}

const noLeader: ApiError = {
  errorCode: ErrorCode.ELIGIBLE_LEADERS_NOT_AVAILABLE,
  message: 'Eligible topic partition leaders are not available.',
}

/**
 * Elects preferred leaders, or the most complete replica for leaderless partitions (KIP-460). Each partition
 * succeeds or fails independently. The response to a request for all partitions omits those that need no election.
 */
export function electLeaders(
  request: ElectLeadersRequest,
): ControllerOperation<ElectLeadersResponse> {
  return {
    name: 'electLeaders',
    decide(image, context) {
      const { electionType, topicPartitions } = request
      if (electionType !== PREFERRED && electionType !== UNCLEAN) {
        const message = `Unknown election type ${electionType}`
        const apiError = { errorCode: ErrorCode.INVALID_REQUEST, message }
        return { records: [], response: electLeadersErrorResponse(request, apiError) }
      }
      const elections = new Elections(image, context, electionType)
      const results =
        topicPartitions === null
          ? allTopics(image, elections)
          : topicPartitions.map(({ topic, partitions }) =>
              resultOf(
                topic,
                partitions.map((partition) => elections.elect(topic, partition)),
              ),
            )
      return {
        records: elections.records,
        response: electLeadersResponse({ replicaElectionResults: results }),
        isAtomic: false,
      }
    },
  }
}

/** Builds a response with the same error at the top level and for every partition. */
export function electLeadersErrorResponse(
  { topicPartitions }: ElectLeadersRequest,
  { errorCode, message }: ApiError,
): ElectLeadersResponse {
  const results = (topicPartitions ?? []).map(({ topic, partitions }) =>
    resultOf(
      topic,
      partitions.map((partitionId) => outcome(partitionId, { errorCode, message })),
    ),
  )
  return electLeadersResponse({ errorCode, replicaElectionResults: results })
}

type Outcome = ElectLeadersResponseReplicaElectionResultPartitionResult

class Elections {
  readonly records: MetadataRecord[] = []
  readonly #image: MetadataImage
  readonly #context: DecisionContext
  readonly #rulesFor: PartitionRulesLookup
  readonly #isUnclean: boolean

  constructor(image: MetadataImage, context: DecisionContext, electionType: number) {
    this.#image = image
    this.#context = context
    this.#rulesFor = partitionRules(image, context)
    this.#isUnclean = electionType === UNCLEAN
  }

  elect(name: string, partitionId: number): Outcome {
    return outcome(partitionId, this.#tryElect(name, partitionId))
  }

  #tryElect(name: string, partitionId: number): ApiError | null {
    const errorCode = ErrorCode.UNKNOWN_TOPIC_OR_PARTITION
    const topic = this.#image.topics.byName(name)
    if (topic === undefined) return { errorCode, message: `No such topic as ${name}` }
    const partition = topic.partitions[partitionId]
    if (partition === undefined) {
      return { errorCode, message: `No such partition as ${name}-${partitionId}` }
    }
    if (this.#hasDesiredLeader(partition)) return notNeeded
    const rules = this.#rulesFor(topic, partitionId)
    const replicas = this.#isUnclean ? reportedReplicas(this.#image, this.#context, rules) : []
    const record = partitionChange({
      ...rules,
      uncleanLeader: uncleanCandidate(replicas),
      allowsUncleanElection: this.#isUnclean,
      prefersFirstReplica: !this.#isUnclean,
    })
    if (record === undefined) return this.#isUnclean ? noLeader : noPreferredLeader
    const records = [...skipUsedEpochs(rules, replicas), record]
    if (this.records.length + records.length > REQUEST_RECORDS_MAX) return excessiveRecords
    this.records.push(...records)
    return null
  }

  #hasDesiredLeader({ leader, replicas }: PartitionImage): boolean {
    return this.#isUnclean ? leader >= 0 : leader === replicas[0]
  }
}

/**
 * Chooses the partition leader in a manual unclean election: the replica with the most complete log. If no broker
 * has reported its log end yet, it does not wait, and takes the first replica that can lead.
 */
function uncleanCandidate(replicas: readonly RecoveryReplica[]): NodeId | undefined {
  const candidates = replicas.filter(({ canLead }) => canLead)
  return (mostCompleteReplicas(candidates)[0] ?? candidates[0])?.id
}

function allTopics(
  image: MetadataImage,
  elections: Elections,
): ElectLeadersResponseReplicaElectionResult[] {
  return [...image.topics.ascending('')].map(({ name, partitions }) => {
    const outcomes = partitions.map((_, partitionId) => elections.elect(name, partitionId))
    return resultOf(
      name,
      outcomes.filter(({ errorCode }) => errorCode !== ErrorCode.ELECTION_NOT_NEEDED),
    )
  })
}

function resultOf(
  topic: string,
  partitionResult: Outcome[],
): ElectLeadersResponseReplicaElectionResult {
  return { topic, partitionResult, unknownTaggedFields: null }
}

function outcome(partitionId: number, apiError: ApiError | null): Outcome {
  return {
    partitionId,
    errorCode: apiError?.errorCode ?? ErrorCode.NONE,
    errorMessage: apiError?.message ?? null,
    unknownTaggedFields: null,
  }
}
