/** Tells each instance which other instance holds which partitions, for interactive queries. */
import type { TopicsImage } from '@samsa/metadata'
import {
  murmur2,
  type StreamsGroupHeartbeatResponseTopicPartition,
  type StreamsGroupHeartbeatResponseUserEndpointPartitions,
} from '@samsa/protocol'
import { encodeEndpoint, type Endpoint, type StreamsMember } from './member.ts'
import type { ResolvedTopology } from './resolve-topology.ts'
import { type EncodedTasks, encodeTasks, type TaskRole, type Tasks } from './tasks.ts'
import { listInputs } from './topology.ts'

const INT32_MAX = 0x7fff_ffff

interface MemberEntry {
  readonly entry: StreamsGroupHeartbeatResponseUserEndpointPartitions
  readonly hash: number
}

export interface EndpointPartitions {
  /** One entry for each member that has an endpoint. */
  readonly entries: StreamsGroupHeartbeatResponseUserEndpointPartitions[]
  /**
   * A hash of the entries; 0 if there are none. A member gets the entries if it sends another value. A counter would
   * start again after a failover, and could then match a member that has outdated entries.
   */
  readonly epoch: number
  /** A member's object is replaced when it changes, so the other members' entries can be used again. */
  readonly byMember: ReadonlyMap<StreamsMember, MemberEntry>
  /** The inputs from which the entries were computed. */
  readonly version: object
  readonly resolved: ResolvedTopology
}

/** The part of a streams group that the entries are computed from and cached in. */
interface EndpointSource {
  readonly members: { values(): Iterable<StreamsMember> }
  readonly endpointsVersion: { get(): object }
  lastEndpoints: EndpointPartitions | undefined
}

export function listEndpointPartitions(
  group: EndpointSource,
  resolved: ResolvedTopology,
  topics: TopicsImage,
): EndpointPartitions {
  const version = group.endpointsVersion.get()
  const last = group.lastEndpoints
  if (last?.version === version && last.resolved === resolved) return last
  const known = last?.resolved === resolved ? last.byMember : undefined
  const byMember = new Map<StreamsMember, MemberEntry>()
  for (const member of group.members.values()) {
    const { userEndpoint } = member.metadata
    if (userEndpoint === null) continue
    byMember.set(
      member,
      known?.get(member) ?? buildEntry(userEndpoint, member.current.assigned, resolved, topics),
    )
  }
  const entries = Array.from(byMember.values(), ({ entry }) => entry)
  const epoch = byMember.values().reduce((sum, { hash }) => (sum + hash) & INT32_MAX, 0)
  group.lastEndpoints = { entries, epoch, byMember, version, resolved }
  return group.lastEndpoints
}

function buildEntry(
  endpoint: Endpoint,
  assigned: Tasks,
  resolved: ResolvedTopology,
  topics: TopicsImage,
): MemberEntry {
  const { activeTasks, standbyTasks } = encodeTasks(countWarmupsAsStandbys(assigned))
  const entry = {
    userEndpoint: encodeEndpoint(endpoint),
    activePartitions: activeTasks.flatMap((tasks) => listTaskPartitions(tasks, resolved, topics)),
    standbyPartitions: standbyTasks.flatMap((tasks) => listTaskPartitions(tasks, resolved, topics)),
    unknownTaggedFields: null,
  }
  return { entry, hash: murmur2(Buffer.from(JSON.stringify(entry))) }
}

function countWarmupsAsStandbys(tasks: Tasks): Tasks {
  const toQueried = (role: TaskRole): TaskRole => (role === 'warmup' ? 'standby' : role)
  return new Map(tasks.entries().map(([task, role]) => [task, toQueried(role)]))
}

function listTaskPartitions(
  tasks: EncodedTasks,
  resolved: ResolvedTopology,
  topics: TopicsImage,
): StreamsGroupHeartbeatResponseTopicPartition[] {
  const subtopology =
    resolved.kind === 'ready' ? resolved.subtopologies.get(tasks.subtopologyId) : undefined
  if (subtopology === undefined) return []
  return [...new Set(listInputs(subtopology))].flatMap((topic) => {
    // A topic with fewer partitions than the subtopology has tasks is not read by the last tasks.
    const count = topics.byName(topic)?.partitions.length ?? 0
    const partitions = tasks.partitions.filter((partition) => partition < count)
    return partitions.length === 0 ? [] : { topic, partitions, unknownTaggedFields: null }
  })
}
