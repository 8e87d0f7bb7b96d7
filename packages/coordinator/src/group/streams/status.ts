import type { StreamsGroupHeartbeatResponseStatus } from '@samsa/protocol'

/** The codes of the conditions that a heartbeat response reports although it succeeds. */
export const StreamsStatus = {
  STALE_TOPOLOGY: 0,
  MISSING_SOURCE_TOPICS: 1,
  INCORRECTLY_PARTITIONED_TOPICS: 2,
  MISSING_INTERNAL_TOPICS: 3,
  SHUTDOWN_APPLICATION: 4,
  ASSIGNMENT_DELAYED: 5,
  MISSING_CLIENT_TAGS: 6,
} as const

export type Status = Readonly<StreamsGroupHeartbeatResponseStatus>

export function createStatus(name: keyof typeof StreamsStatus, statusDetail: string): Status {
  return { statusCode: StreamsStatus[name], statusDetail, unknownTaggedFields: null }
}
