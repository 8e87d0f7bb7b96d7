import { JOIN_EPOCH } from '../modern/member.ts'
import { hasSameEntries, NO_TASKS, type TaskId, type Tasks } from './tasks.ts'

export interface Endpoint {
  readonly host: string
  readonly port: number
}

/** The details that a streams group member, which is one stream thread, has sent to the coordinator. */
export interface StreamsMemberMetadata {
  /** Set for a static member (KIP-345). */
  readonly instanceId: string | null
  readonly rackId: string | null
  readonly clientId: string
  readonly clientHost: string
  readonly rebalanceTimeoutMs: number
  readonly topologyEpoch: number
  /** Identifies the application instance. Its members share one state directory. */
  readonly processId: string
  /** The instance's `application.server`, for interactive queries. */
  readonly userEndpoint: Endpoint | null
  readonly clientTags: ReadonlyMap<string, string>
}

export type StreamsMemberState = 'Stable' | 'UnrevokedTasks' | 'UnreleasedTasks'

/** A streams group member's current assignment, as it moves toward its target assignment. */
export interface CurrentTasks {
  readonly epoch: number
  /** The member's previous epoch, which is still accepted in case it missed the response with its new epoch. */
  readonly previousEpoch: number
  readonly state: StreamsMemberState
  readonly assigned: Tasks
  /** Tasks that the member must give up. An active task that becomes a standby task is also in `assigned`. */
  readonly revoking: Tasks
  /** The member epoch in which the member got each active task of `assigned` and `revoking`. */
  readonly activeSince: ReadonlyMap<TaskId, number>
}

export interface StreamsMember {
  readonly id: string
  readonly metadata: StreamsMemberMetadata
  readonly current: CurrentTasks
}

/** For each task, the sum of its changelog offsets in a member's state directory, and the sum of their end offsets. */
export interface TaskOffsets {
  readonly current: ReadonlyMap<TaskId, bigint>
  readonly end: ReadonlyMap<TaskId, bigint>
}

export const NO_TASK_OFFSETS: TaskOffsets = { current: NO_TASKS, end: NO_TASKS }

export const NO_CURRENT_TASKS: CurrentTasks = {
  epoch: JOIN_EPOCH,
  previousEpoch: JOIN_EPOCH,
  state: 'Stable',
  assigned: NO_TASKS,
  revoking: NO_TASKS,
  activeSince: NO_TASKS,
}

const NO_METADATA: StreamsMemberMetadata = {
  instanceId: null,
  rackId: null,
  clientId: '',
  clientHost: '',
  rebalanceTimeoutMs: -1,
  topologyEpoch: -1,
  processId: '',
  userEndpoint: null,
  clientTags: new Map(),
}

export function newStreamsMember(id: string): StreamsMember {
  return { id, metadata: NO_METADATA, current: NO_CURRENT_TASKS }
}

/** Compares the metadata whose change causes a rebalance even for a static member. */
export function hasSamePlacement(
  one: StreamsMemberMetadata,
  other: StreamsMemberMetadata,
): boolean {
  return (
    one.topologyEpoch === other.topologyEpoch &&
    one.rackId === other.rackId &&
    one.processId === other.processId &&
    hasSameEntries(one.clientTags, other.clientTags)
  )
}

export function hasSameMetadata(one: StreamsMemberMetadata, other: StreamsMemberMetadata): boolean {
  return (
    one.instanceId === other.instanceId &&
    one.clientId === other.clientId &&
    one.clientHost === other.clientHost &&
    one.rebalanceTimeoutMs === other.rebalanceTimeoutMs &&
    one.userEndpoint?.host === other.userEndpoint?.host &&
    one.userEndpoint?.port === other.userEndpoint?.port &&
    hasSamePlacement(one, other)
  )
}

interface KeyValue {
  key: string
  value: string
}

export function decodePairs(pairs: readonly KeyValue[]): ReadonlyMap<string, string> {
  return new Map(pairs.map(({ key, value }) => [key, value]))
}

export function encodePairs(
  pairs: ReadonlyMap<string, string>,
): (KeyValue & { unknownTaggedFields: null })[] {
  return [...pairs.keys()]
    .sort()
    .map((key) => ({ key, value: pairs.get(key)!, unknownTaggedFields: null }))
}

export function encodeEndpoint({ host, port }: Endpoint): Endpoint & { unknownTaggedFields: null } {
  return { host, port, unknownTaggedFields: null }
}
