/** The five APIs of the share coordinator, each described for one share partition. */
import type { Uuid } from '@samsa/base'
import {
  failedRead,
  failedSummary,
  type MaybeCompletion,
  type ReadStateResult,
  type ShareCoordinator,
  type SharePartitionId,
  type ShareStateResult,
  type ShareStateSummary,
} from '@samsa/coordinator'
import {
  type Api,
  decodeShareCounts,
  decodeShareLogEpochs,
  deleteShareGroupStateApi,
  type DeleteShareGroupStateRequestTopicPartition,
  detailsRequestTag,
  initializeShareGroupStateApi,
  type InitializeShareGroupStateRequestTopicPartition,
  readShareGroupStateApi,
  type ReadShareGroupStateRequestTopicPartition,
  readShareGroupStateSummaryApi,
  type ReadShareGroupStateSummaryRequestTopicPartition,
  type UnknownTaggedField,
  writeShareGroupStateApi,
  type WriteShareGroupStateRequestTopicPartition,
} from '@samsa/protocol'

interface Struct {
  unknownTaggedFields: UnknownTaggedField[] | null
}

/** The fields that a partition's entry has in every request and response of these APIs. */
export interface PartitionEntry extends Struct {
  partition: number
}

export interface TopicEntry<Entry> extends Struct {
  topicId: Uuid
  partitions: Entry[]
}

export interface StateRequest<Params> extends Struct {
  groupId: string
  topics: TopicEntry<Params>[]
}

export interface StateResponse<Result> extends Struct {
  results: TopicEntry<Result & PartitionEntry>[]
}

/** `Params` is a partition's entry in the request, and `Result` is the coordinator's result for that partition. */
export interface StateApi<Params extends PartitionEntry, Result extends ShareStateResult> {
  readonly api: Api<StateRequest<Params>, StateResponse<Result>>
  run(coordinator: ShareCoordinator, id: SharePartitionId, params: Params): MaybeCompletion<Result>
  fromError(error: ShareStateResult): Result
}

export const initializeState: StateApi<
  InitializeShareGroupStateRequestTopicPartition,
  ShareStateResult
> = {
  api: initializeShareGroupStateApi,
  run: (coordinator, id, { stateEpoch, startOffset }) =>
    coordinator.initializeState(id, stateEpoch, startOffset),
  fromError: (error) => error,
}

export const readState: StateApi<ReadShareGroupStateRequestTopicPartition, ReadStateResult> = {
  api: readShareGroupStateApi,
  run: (coordinator, id, { leaderEpoch }) => coordinator.readState(id, leaderEpoch),
  fromError: failedRead,
}

export const writeState: StateApi<WriteShareGroupStateRequestTopicPartition, ShareStateResult> = {
  api: writeShareGroupStateApi,
  run: (coordinator, id, write) =>
    coordinator.writeState(id, {
      ...write,
      ...decodeShareLogEpochs(write.unknownTaggedFields),
      ...decodeShareCounts(write.unknownTaggedFields),
    }),
  fromError: (error) => error,
}

export const deleteState: StateApi<DeleteShareGroupStateRequestTopicPartition, ShareStateResult> = {
  api: deleteShareGroupStateApi,
  run: (coordinator, id) => coordinator.deleteState(id),
  fromError: (error) => error,
}

export const readSummary: StateApi<
  ReadShareGroupStateSummaryRequestTopicPartition,
  ShareStateSummary
> = {
  api: readShareGroupStateSummaryApi,
  run: (coordinator, id, { unknownTaggedFields }) =>
    coordinator.readSummary(id, detailsRequestTag.decode(unknownTaggedFields)),
  fromError: failedSummary,
}
