export { joinErrorResponse, syncErrorResponse } from './group/classic/responses.ts'
export { createGroupCoordinator } from './group/create-group-coordinator.ts'
export { describeErrorResponse } from './group/describe.ts'
export { GroupConfig } from './group/group-config.ts'
export type {
  GroupClient,
  GroupCoordinator,
  GroupCounts,
  MaybeCompletion,
  RunningGroupCoordinator,
} from './group/group-coordinator.ts'
export { allCompletions, mapAdmission, mapCompletion } from './group/completions.ts'
export { commitErrorResponse } from './group/offsets/commit.ts'
export { offsetFetchTopicError } from './group/offsets/fetch.ts'
export {
  blocksFromController,
  blocksThroughChannel,
  ProducerIdAllocator,
  type NextProducerId,
  type ProducerIds,
} from './transaction/producer-id-allocator.ts'
