import type { JsonObject } from '@samsa/protocol/schema'
import { RawConsumer, TIMEOUT_MS } from './raw-consumer.ts'

export const STREAMS_HEARTBEAT = 'StreamsGroupHeartbeat'

/** Broker configs with which a streams group's epochs depend only on the requests, not on their timing. */
export const rawStreamsMemberConfigs: readonly string[] = [
  'group.streams.initial.rebalance.delay.ms=0',
  'group.streams.assignment.interval.ms=0',
  `group.streams.max.session.timeout.ms=${TIMEOUT_MS}`,
  `group.streams.session.timeout.ms=${TIMEOUT_MS}`,
]

/** The three task lists of a heartbeat from a member that owns nothing. */
export const NO_TASKS: JsonObject = { activeTasks: [], standbyTasks: [], warmupTasks: [] }

/** Builds the `topology` field of a heartbeat. A subtopology without an ID gets its index as the ID. */
export function buildTopology(subtopologies: readonly JsonObject[], epoch: number = 0): JsonObject {
  return {
    epoch,
    subtopologies: subtopologies.map((fields, index) => ({ subtopologyId: `${index}`, ...fields })),
  }
}

/**
 * A streams group member for tests, which sends only the requests that the test asks for. By default, its topology
 * only reads one topic, and its heartbeats after the join leave the task lists null.
 */
export class RawStreamsMember extends RawConsumer {
  topology: JsonObject = buildTopology([{ sourceTopics: [this.topic.name] }])
  /** The three task lists of the latest assignment. Pass them to `heartbeat` to acknowledge the assignment. */
  tasks: JsonObject = NO_TASKS

  /** Returns a member of another process with the same group and topology, which has not joined yet. */
  override other(memberId: string, instanceId: string | null = null): RawStreamsMember {
    const other = new RawStreamsMember(this.to, this.groupId, this.topic, memberId)
    return Object.assign(other, { instanceId, topology: this.topology })
  }

  override request(api: string, version: number, change: JsonObject = {}): JsonObject {
    return super.request(api, version, { ...this.#streamsFieldsOf(api), ...change })
  }

  /** Sends a StreamsGroupHeartbeat, which joins the group if the member epoch is 0, and applies the response. */
  override async heartbeat(change: JsonObject = {}): Promise<this> {
    this.applyHeartbeat(await this.send(STREAMS_HEARTBEAT, 1, change))
    return this
  }

  /** Updates this member from a successful heartbeat response. After leaving, its next heartbeat is a join. */
  applyHeartbeat(response: JsonObject): void {
    const { activeTasks = null, standbyTasks = null, warmupTasks = null } = response
    this.epoch = Math.max(0, Number(response['memberEpoch']))
    if (this.epoch === 0) this.tasks = NO_TASKS
    else if (activeTasks !== null) this.tasks = { activeTasks, standbyTasks, warmupTasks }
  }

  /** Returns the group's entry in a StreamsGroupDescribe response. */
  override async describeGroup(): Promise<JsonObject> {
    return ((await this.send('StreamsGroupDescribe', 1))['groups'] as [JsonObject])[0]
  }

  override async emptyGroup(): Promise<void> {
    const { groupId } = this
    const described = await this.to.send('StreamsGroupDescribe', 0, { groupIds: [groupId] })
    const [{ members }] = (described as JsonObject)['groups'] as [
      { members: { memberId: string; instanceId: string | null }[] },
    ]
    for (const { memberId, instanceId } of members)
      await this.other(memberId, instanceId).heartbeat({ memberEpoch: -1, topology: null })
    await super.emptyGroup()
  }

  #streamsFieldsOf(api: string): JsonObject {
    if (api === 'StreamsGroupDescribe') return { groupIds: [this.groupId] }
    if (api !== STREAMS_HEARTBEAT) return {}
    const joining = {
      ...NO_TASKS,
      rebalanceTimeoutMs: TIMEOUT_MS,
      topology: this.topology,
      processId: `process-${this.instanceId ?? this.memberId}`,
      clientTags: [],
    }
    // Brokers number the endpoint information differently. With an epoch that none uses, all of them send it.
    return { endpointInformationEpoch: -1, ...(this.epoch === 0 && joining) }
  }
}
