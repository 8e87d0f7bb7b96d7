import { type Clock, sleep, type TopicPartition } from '@samsa/base'
import { NodeNet, NodeRandom } from '@samsa/base/node'
import { parseHostPort } from '@samsa/base/settings'
import {
  Admin,
  allOf,
  ClientConnection,
  type ClusterOptions,
  type TopicDescription,
  type TransactionDescription,
  valueOf,
} from '@samsa/client'
import {
  type Api,
  consumerGroupHeartbeatApi,
  consumerGroupHeartbeatRequest,
  ErrorCode,
  leaveGroupApi,
  leaveGroupRequest,
  leaveGroupRequestMember,
  shareGroupHeartbeatApi,
  shareGroupHeartbeatRequest,
  streamsGroupHeartbeatApi,
  streamsGroupHeartbeatRequest,
} from '@samsa/protocol'
import { OWN_CLIENT_ID } from '../testing/faults/client-ids.ts'
import type { HookedCluster } from '../testing/hooked-cluster.ts'
import { waitFor } from '../testing/wait.ts'
import type { Member } from './observe/group-members.ts'

const OPERATION_MS_MAX = 60_000
const BACKOFF_MS = 10
const BACKOFF_MS_MAX = 100
const LEAVE_EPOCH = -1

const movedCoordinatorErrors: readonly number[] = [
  ErrorCode.NOT_COORDINATOR,
  ErrorCode.COORDINATOR_LOAD_IN_PROGRESS,
  ErrorCode.COORDINATOR_NOT_AVAILABLE,
]

/** Causes faults the way they arise in a real cluster: with elections, restarts, and requests to the coordinators. */
export class ClusterControl {
  readonly cluster: HookedCluster
  readonly clientOptions: ClusterOptions
  readonly admin: Admin
  readonly #clock: Clock
  #isClosed = false

  constructor(cluster: HookedCluster, clock: Clock) {
    this.cluster = cluster
    this.#clock = clock
    this.clientOptions = {
      clock,
      random: new NodeRandom(),
      net: new NodeNet({ holdsProcess: false }),
      bootstrap: cluster.kafka.brokers.map((broker) => parseHostPort(broker)!),
      clientId: OWN_CLIENT_ID,
      retryBackoffMs: BACKOFF_MS,
      retryBackoffMsMax: BACKOFF_MS_MAX,
      reconnectBackoffMs: BACKOFF_MS,
      reconnectBackoffMsMax: BACKOFF_MS_MAX,
      operationMsMax: OPERATION_MS_MAX,
    }
    this.admin = new Admin(this.clientOptions)
  }

  close(): void {
    this.#isClosed = true
    this.admin.close()
  }

  /** Removes a member by leaving on its behalf. For the client, that is the same as the end of its session. */
  async expireSession(member: Member): Promise<void> {
    const { groupId } = member
    await this.#retry(`group ${groupId} to remove a member`, async () => {
      const coordinators = await this.admin.findGroupCoordinators([groupId])
      const connection = await ClientConnection.open(valueOf(coordinators.get(groupId)!), {
        ...this.clientOptions,
        requestMsMax: OPERATION_MS_MAX,
        responseBytesMax: 1024 * 1024,
      })
      const { errorCode } = await leave(connection, member).finally(() => connection.close())
      return !movedCoordinatorErrors.includes(errorCode)
    })
  }

  /** Lets the open transactions exceed their timeout, and waits until the coordinator has aborted them. */
  async timeOutTransactions(timeoutsMs: ReadonlyMap<string, number>): Promise<void> {
    const listOpen = async (): Promise<readonly string[]> =>
      (await this.#describeOpen([...timeoutsMs.keys()])).map(
        (it) => `${it.producerEpoch} ${it.transactionalId}`,
      )
    const open = await listOpen()
    this.cluster.advanceWallClock(Math.max(0, ...timeoutsMs.values()) + 1)
    await this.#retry('the transactions to time out', async () =>
      (await listOpen()).every((it) => !open.includes(it)),
    )
  }

  /** Aborts the open transactions of producers that are gone. */
  async abortTransactions(transactionalIds: readonly string[]): Promise<void> {
    const open = (await this.#describeOpen(transactionalIds)).map((it) => it.transactionalId)
    if (open.length > 0) allOf(await this.admin.fenceProducers(open))
  }

  async #describeOpen(ids: readonly string[]): Promise<readonly TransactionDescription[]> {
    const outcomes = ids.length === 0 ? [] : (await this.admin.describeTransactions(ids)).values()
    return [...outcomes].flatMap((it) => (it.ok && it.value.state === 'Ongoing' ? it.value : []))
  }

  /** Makes the next replica the leader of each partition of the selected topics. */
  async moveLeaders(isSelected: (topic: TopicDescription) => boolean): Promise<void> {
    const moves = (await this.admin.listTopics()).filter(isSelected).flatMap((topic) =>
      topic.partitions.map(({ partition, replicas, leaderId }) => {
        const next = replicas.indexOf(leaderId) + 1
        const rotated = [...replicas.slice(next), ...replicas.slice(0, next)]
        return { topic: topic.name, partition, replicas: rotated }
      }),
    )
    for (const outcome of await this.admin.alterPartitionReassignments(moves)) valueOf(outcome)
    await this.electPreferredLeaders(isSelected)
  }

  async electPreferredLeaders(isSelected: (topic: TopicDescription) => boolean): Promise<void> {
    await this.#retry('the preferred leaders to be elected', async () => {
      const topics = (await this.admin.listTopics()).filter(isSelected)
      const all = topics.flatMap(({ name, partitions }) =>
        partitions.map((it) => ({ ...it, topic: name })),
      )
      const results = all.length === 0 ? [] : await this.admin.electLeaders('preferred', all)
      return results.length === 0 || all.every((it) => it.leaderId === it.replicas[0])
    })
  }

  /** Waits until the cluster has moved all leaders off a node that is down. */
  waitForFailover(nodeId: number): Promise<void> {
    return this.#retry(`the partitions of node ${nodeId} to fail over`, async () =>
      (await this.admin.listTopics()).every(({ partitions }) =>
        partitions.every(({ leaderId }) => leaderId !== nodeId),
      ),
    )
  }

  /** The log end offsets of all replicas, which include records that are not replicated or not committed yet. */
  async fetchLogEnds(topic: string): Promise<readonly (TopicPartition & { offset: number })[]> {
    const { partitions } = allOf(await this.admin.describeTopics([topic])).get(topic)!
    const replicas = partitions.flatMap(({ partition, replicas: ids }) =>
      ids.map((brokerId) => ({ topic, partition, brokerId })),
    )
    let ends: readonly { readonly logEndOffset: number }[] = []
    // The client does not retry a request for a broker that is fenced.
    await this.#retry(`the log ends of ${topic}`, async () => {
      ends = (await this.admin.describeReplicaLogs(replicas)).map(valueOf)
      return true
    })
    return replicas.map((replica, index) => ({ ...replica, offset: ends[index]!.logEndOffset }))
  }

  /** Repeats a step until it returns true. Its errors count as false, because a node may be restarting. */
  #retry(what: string, step: () => Promise<boolean>): Promise<void> {
    return waitFor(this.#clock, what, OPERATION_MS_MAX, async () => {
      try {
        return this.#isClosed || (await step()) ? { found: undefined } : { seen: 'not yet' }
      } catch (error) {
        await sleep(this.#clock, BACKOFF_MS)
        return { seen: (error as Error).message }
      }
    })
  }
}

function leave(connection: ClientConnection, member: Member): Promise<{ errorCode: number }> {
  const { groupId, memberId, joinApi } = member
  const send = <Request, Response>(api: Api<Request, Response>, body: Request): Promise<Response> =>
    connection.send(api, connection.versionOf(api), body)
  const leaving = { groupId, memberId, memberEpoch: LEAVE_EPOCH }
  switch (joinApi) {
    case 'ConsumerGroupHeartbeat':
      return send(consumerGroupHeartbeatApi, consumerGroupHeartbeatRequest(leaving))
    case 'ShareGroupHeartbeat':
      return send(shareGroupHeartbeatApi, shareGroupHeartbeatRequest(leaving))
    case 'StreamsGroupHeartbeat':
      return send(streamsGroupHeartbeatApi, streamsGroupHeartbeatRequest(leaving))
    default: {
      const members = [leaveGroupRequestMember({ memberId })]
      return send(leaveGroupApi, leaveGroupRequest({ groupId, members }))
    }
  }
}
