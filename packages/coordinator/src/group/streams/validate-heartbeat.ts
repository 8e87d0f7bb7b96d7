/** Checks a StreamsGroupHeartbeat. Where Apache Kafka has the same check, the error message is the same. */
import {
  ErrorCode,
  type StreamsGroupHeartbeatRequest,
  type StreamsGroupHeartbeatRequestTopology,
} from '@samsa/protocol'
import { fits, TEXT_BYTES_MAX } from '../../runtime/batch-parts.ts'
import { JOIN_EPOCH, STATIC_LEAVE_EPOCH } from '../modern/member.ts'
import { Rejection } from '../modern/rejection.ts'
import type { ResolvedSubtopology } from './resolve-topology.ts'
import { SUBTOPOLOGY_ID_LENGTH_MAX, type SubtopologyTasks, TASKS_MAX } from './tasks.ts'
import { type InternalTopic, listTopologyTopics, namesOf, type Subtopology } from './topology.ts'

/** Bounds the time for deriving partition counts, which can grow with the square of a topology's size. */
const TOPOLOGY_TOPICS_MAX = 10_000

/** Runs the checks that do not need the group's state. */
export function validateStreamsHeartbeat(
  request: StreamsGroupHeartbeatRequest,
): Rejection | undefined {
  const problem = identityProblem(request) ?? epochProblem(request)
  if (problem !== undefined) return new Rejection(ErrorCode.INVALID_REQUEST, problem)
  const { topology, memberEpoch } = request
  const invalid =
    topology !== null && memberEpoch === JOIN_EPOCH ? topologyProblem(topology) : undefined
  if (invalid !== undefined) return new Rejection(ErrorCode.STREAMS_INVALID_TOPOLOGY, invalid)
  const other = fieldsProblem(request) ?? sizeProblem(request)
  return other === undefined ? undefined : new Rejection(ErrorCode.INVALID_REQUEST, other)
}

/** Checks that the tasks that a member reports are those of the topology. */
export function validateOwnedTasks(
  request: StreamsGroupHeartbeatRequest,
  subtopologies: ReadonlyMap<string, ResolvedSubtopology>,
): Rejection | undefined {
  for (const { subtopologyId, partitions } of listReportedTasks(request)) {
    const count = subtopologies.get(subtopologyId)?.taskCount
    if (count === undefined) {
      const message = `Subtopology ${subtopologyId} does not exist in the topology.`
      return new Rejection(ErrorCode.INVALID_REQUEST, message)
    }
    const invalid = partitions.find((partition) => partition < 0 || partition >= count)
    if (invalid === undefined) continue
    const message = `Task ${invalid} for subtopology ${subtopologyId} is invalid. Number of tasks for this subtopology: ${count}`
    return new Rejection(ErrorCode.INVALID_REQUEST, message)
  }
  return undefined
}

function listReportedTasks(request: StreamsGroupHeartbeatRequest): SubtopologyTasks[] {
  return [request.activeTasks, request.standbyTasks, request.warmupTasks].flatMap(
    (list) => list ?? [],
  )
}

function identityProblem(request: StreamsGroupHeartbeatRequest): string | undefined {
  if (
    request.topology?.subtopologies.some(({ sourceTopicRegex }) => sourceTopicRegex.length > 0) ===
    true
  ) {
    return 'Regular expressions for source topics are not supported yet.'
  }
  if (request.memberId.trim() === '') return "MemberId can't be empty."
  if (request.groupId.trim() === '') return "GroupId can't be empty."
  if (request.instanceId?.trim() === '') return "InstanceId can't be empty."
  return request.rackId?.trim() === '' ? "RackId can't be empty." : undefined
}

function epochProblem(request: StreamsGroupHeartbeatRequest): string | undefined {
  const { memberEpoch } = request
  if (memberEpoch < STATIC_LEAVE_EPOCH) {
    return `MemberEpoch is ${memberEpoch}, but must be greater than or equal to -2.`
  }
  if (memberEpoch === STATIC_LEAVE_EPOCH && request.instanceId === null)
    return "InstanceId can't be null."
  if (memberEpoch !== JOIN_EPOCH) return undefined
  if (request.rebalanceTimeoutMs === -1)
    return 'RebalanceTimeoutMs must be provided in first request.'
  if (request.activeTasks?.length !== 0) return 'ActiveTasks must be empty when (re-)joining.'
  if (request.standbyTasks?.length !== 0) return 'StandbyTasks must be empty when (re-)joining.'
  if (request.warmupTasks?.length !== 0) return 'WarmupTasks must be empty when (re-)joining.'
  return request.topology === null ? 'Topology must be non-null when (re-)joining.' : undefined
}

function fieldsProblem(request: StreamsGroupHeartbeatRequest): string | undefined {
  const lists = [request.activeTasks, request.standbyTasks, request.warmupTasks]
  if (lists.includes(null) && lists.some((list) => list !== null)) {
    return 'If one task-type is non-null, all must be non-null.'
  }
  return request.memberEpoch !== JOIN_EPOCH && request.topology !== null
    ? 'Topology can only be provided when (re-)joining.'
    : undefined
}

function sizeProblem(request: StreamsGroupHeartbeatRequest): string | undefined {
  const { groupId, memberId, instanceId, rackId, processId, userEndpoint, clientTags } = request
  const tags = (clientTags ?? []).flatMap(({ key, value }) => [key, value])
  const texts = [groupId, memberId, instanceId, rackId, processId, userEndpoint?.host, ...tags]
  if (!texts.every((text) => fits(text ?? '', TEXT_BYTES_MAX))) {
    return `Ids, host names and client tags can't be longer than ${TEXT_BYTES_MAX} bytes.`
  }
  const tasks = listReportedTasks(request)
  const offsets = [request.taskOffsets ?? [], request.taskEndOffsets ?? []]
  const taskCount = tasks.reduce((sum, { partitions }) => sum + partitions.length, 0)
  if (taskCount > TASKS_MAX || offsets.some(({ length }) => length > TASKS_MAX)) {
    return `A member can't report more than ${TASKS_MAX} tasks.`
  }
  return [...tasks, ...offsets.flat()].some(hasLongId) ? LONG_ID_PROBLEM : undefined
}

const LONG_ID_PROBLEM = `A subtopology ID can't be longer than ${SUBTOPOLOGY_ID_LENGTH_MAX} characters.`

function hasLongId({ subtopologyId }: { readonly subtopologyId: string }): boolean {
  return subtopologyId.length > SUBTOPOLOGY_ID_LENGTH_MAX
}

/** Also rejects topologies that Apache Kafka would fail to load or resolve, once they were stored. */
function topologyProblem({
  epoch,
  subtopologies,
}: StreamsGroupHeartbeatRequestTopology): string | undefined {
  const changelog = subtopologies
    .flatMap(({ stateChangelogTopics }) => stateChangelogTopics)
    .find(({ partitions }) => partitions !== 0)
  if (changelog !== undefined) {
    return `Changelog topic ${changelog.name} must have an undefined partition count, but it is set to ${changelog.partitions}.`
  }
  if (epoch < 0) return `The topology epoch is ${epoch}, but must not be negative.`
  const groups = subtopologies.flatMap(({ copartitionGroups }) => copartitionGroups)
  const joined = groups.reduce(
    (sum, group) => sum + group.sourceTopics.length + group.repartitionSourceTopics.length,
    0,
  )
  const sizes = [
    subtopologies.length,
    groups.length,
    joined,
    listTopologyTopics(subtopologies).length,
  ]
  if (sizes.some((size) => size > TOPOLOGY_TOPICS_MAX)) {
    return `A topology can't have more than ${TOPOLOGY_TOPICS_MAX} subtopologies, topics or joins. Split the application.`
  }
  if (subtopologies.some(hasLongId)) return LONG_ID_PROBLEM
  const repeated = findRepeated(subtopologies.map(({ subtopologyId }) => subtopologyId))
  if (repeated !== undefined) return `Subtopology ${repeated} is defined twice.`
  return subtopologies.map(subtopologyProblem).find((problem) => problem !== undefined)
}

function subtopologyProblem(subtopology: Subtopology): string | undefined {
  const { subtopologyId, sourceTopics, repartitionSourceTopics, stateChangelogTopics } = subtopology
  const isIn = (list: readonly unknown[]) => (index: number) => index >= 0 && index < list.length
  const hasValidJoins = subtopology.copartitionGroups.every(
    (group) =>
      group.sourceTopics.every(isIn(sourceTopics)) &&
      group.repartitionSourceTopics.every(isIn(repartitionSourceTopics)),
  )
  if (!hasValidJoins) {
    return `A copartition group of subtopology ${subtopologyId} refers to a topic that the subtopology does not read.`
  }
  const repeated =
    findRepeated(namesOf(repartitionSourceTopics)) ?? findRepeated(namesOf(stateChangelogTopics))
  if (repeated !== undefined) return `Subtopology ${subtopologyId} defines topic ${repeated} twice.`
  return [...repartitionSourceTopics, ...stateChangelogTopics]
    .map(internalTopicProblem)
    .find((problem) => problem !== undefined)
}

function internalTopicProblem({
  name,
  partitions,
  topicConfigs,
}: InternalTopic): string | undefined {
  if (partitions < 0) return `Topic ${name} has a negative partition count.`
  if (
    !topicConfigs.every(
      ({ key, value }) => fits(key, TEXT_BYTES_MAX) && fits(value, TEXT_BYTES_MAX),
    )
  ) {
    return `A config of topic ${name} is longer than ${TEXT_BYTES_MAX} bytes.`
  }
  const repeated = findRepeated(topicConfigs.map(({ key }) => key))
  return repeated === undefined ? undefined : `Topic ${name} has the config ${repeated} twice.`
}

function findRepeated(names: readonly string[]): string | undefined {
  return names.toSorted().find((name, index, sorted) => name === sorted[index + 1])
}
