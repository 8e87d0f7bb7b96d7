import type { TopicPartition } from '@samsa/base'
import { ClientError, type GroupMetadata, type OffsetToCommit } from '@samsa/client'
import {
  type Api,
  consumerGroupHeartbeatApi,
  consumerGroupHeartbeatRequest,
  ErrorCode,
  offsetCommitApi,
  offsetCommitRequest,
  offsetCommitRequestTopic,
  offsetCommitRequestTopicPartition,
} from '@samsa/protocol'
import type { ClientIncarnation, ClientWorkload } from '../cluster-client.ts'
import { ClusterView } from '../cluster-view.ts'
import { TOPIC } from '../producing.ts'
import { LateRequests } from '../transactions/late-requests.ts'
import { OUTPUT } from '../transactions/workloads.ts'
import {
  GroupMember,
  type GroupRun,
  REBALANCE_MS,
  SESSION_MS,
  signatureOf,
  type Subscription,
} from './member.ts'

export const COMMITTERS_GROUP = 'committers'
/** A topic that is created after fault injection ends. Only members that subscribe by pattern are assigned it. */
export const LATE_TOPIC: string = `${OUTPUT}-late`
/** The last OffsetCommit version that identifies topics by name rather than by ID. */
const COMMIT_VERSION = 9

const subscriptions: readonly Subscription[] = [
  [TOPIC],
  [TOPIC, OUTPUT],
  new RegExp(`^(${TOPIC}|${OUTPUT})`),
]

export const committerEvents = {
  left: 'a group member leaves',
  vanished: 'a group member stops without leaving',
  resubscribed: 'a group member changes its subscription',
  fenced: 'a heartbeat with an outdated epoch fails with FENCED_MEMBER_EPOCH',
  staleEpoch: 'a commit for a lost partition fails with STALE_MEMBER_EPOCH',
  unknownMember: 'a commit for a lost partition fails with UNKNOWN_MEMBER_ID',
} as const

/** The offset commits and heartbeats that the group coordinator has accepted from the commit-only test consumers. */
export interface CommitterLedger {
  /**
   * The offset for the next commit. Every commit uses a different one, so that it can be found in
   * `__consumer_offsets`.
   */
  nextOffset: number
  readonly acknowledged: number[]
  /** The members whose heartbeat was accepted although its member epoch was outdated. */
  readonly unfenced: string[]
}

/**
 * A simulated group member that commits offsets but reads no records, so that frequent rebalances are cheap. It
 * also tries to commit offsets for partitions that it no longer owns.
 */
export function committerWorkload(
  run: GroupRun,
  ledger: CommitterLedger,
  client: string,
): ClientWorkload {
  return async (incarnation) => {
    const { random } = incarnation
    while (!incarnation.isOver) {
      const { net } = new LateRequests(incarnation, random.pick([0, 0.05]))
      const options = { groupId: COMMITTERS_GROUP, net }
      await using member = new GroupMember(incarnation, run, client, options)
      await new Committer(incarnation, run, ledger, member).work()
    }
  }
}

class Committer {
  readonly #incarnation: ClientIncarnation
  readonly #run: GroupRun
  readonly #ledger: CommitterLedger
  readonly #member: GroupMember

  constructor(
    incarnation: ClientIncarnation,
    run: GroupRun,
    ledger: CommitterLedger,
    member: GroupMember,
  ) {
    this.#incarnation = incarnation
    this.#run = run
    this.#ledger = ledger
    this.#member = member
  }

  async work(): Promise<void> {
    const [incarnation, run, member] = [this.#incarnation, this.#run, this.#member]
    const { random } = incarnation
    this.#subscribe()
    while (!incarnation.isOver && !member.isDue) {
      const before = member.consumer.groupMetadata()
      await member.poll()
      if (run.isSettling) continue
      const hasNewEpoch =
        before.generationId > 0 && member.consumer.generation > before.generationId
      if (member.protocol === 'consumer' && hasNewEpoch && random.chance(0.2))
        void this.#sendOutdatedHeartbeat(before)
      if (random.chance(0.25)) await this.#commit(member.consumer.assignment)
      if (random.chance(0.03)) {
        run.countEvent(committerEvents.resubscribed)
        this.#subscribe()
      }
      if (random.chance(0.04)) return this.#stop()
    }
  }

  #subscribe(): void {
    const { consumer } = this.#member
    const { random } = this.#incarnation
    // A static member of a classic group keeps one subscription in this simulation. As in Apache Kafka, the group
    // would not rebalance if the member restarted with more topics.
    const choices = this.#member.isStaticClassic ? subscriptions.slice(0, 1) : subscriptions
    this.#member.subscribe(random.pick(choices), {
      onAssigned: (partitions) => consumer.pause(partitions),
      onLost: (partitions) => this.#commitLater(partitions),
      onRevoked: async (partitions) => {
        // In this simulation, a member sometimes delays giving up its revoked partitions. It keeps sending
        // heartbeats, so the coordinator must wait for it until the rebalance timeout.
        if (!this.#run.isSettling && random.chance(0.2))
          await this.#incarnation.sleep(random.integer(1.5 * REBALANCE_MS))
        await this.#commit(partitions)
        this.#commitLater(partitions)
      },
    })
  }

  #stop(): void {
    const { consumer } = this.#member
    const leaves = this.#incarnation.random.chance(0.7)
    this.#run.countEvent(leaves ? committerEvents.left : committerEvents.vanished)
    this.#commitLater(consumer.assignment)
    if (!leaves) consumer.abort()
  }

  async #commit(partitions: readonly TopicPartition[]): Promise<void> {
    const { consumer } = this.#member
    const identity = consumer.groupMetadata()
    if (identity.generationId <= 0) return
    const offsets = partitions.map((partition) => this.#newOffset(partition, identity))
    try {
      await consumer.commit(offsets)
      this.#ledger.acknowledged.push(...offsets.map(({ offset }) => offset))
    } catch (error) {
      if (!(error instanceof ClientError)) throw error
    }
  }

  /**
   * Imitates an OffsetCommit that is stuck in the network: builds it now, with the current member epoch, and sends
   * it later.
   */
  #commitLater(partitions: readonly TopicPartition[]): void {
    const { options, random } = this.#incarnation
    const identity = this.#member.consumer.groupMetadata()
    if (identity.generationId <= 0 || partitions.length === 0 || this.#run.isSettling) return
    const offset = this.#newOffset(random.pick(partitions), identity)
    const delayMs = random.integer(random.pick([50, REBALANCE_MS, SESSION_MS]))
    options.clock.setTimer(delayMs, () => {
      if (!this.#run.isSettling) void this.#commitEverywhere(offset, identity)
    })
  }

  async #commitEverywhere(
    { metadata = '', offset, partition, topic }: OffsetToCommit,
    { generationId, ...identity }: GroupMetadata,
  ): Promise<void> {
    const committed = offsetCommitRequestTopicPartition({
      partitionIndex: partition,
      committedOffset: BigInt(offset),
      committedMetadata: metadata,
    })
    const request = offsetCommitRequest({
      ...identity,
      generationIdOrMemberEpoch: generationId,
      topics: [offsetCommitRequestTopic({ name: topic, partitions: [committed] })],
    })
    const responses = await this.#sendEverywhere(offsetCommitApi, request, COMMIT_VERSION)
    const codes = new Set(responses.map((it) => it?.topics[0]?.partitions[0]?.errorCode))
    if (codes.has(ErrorCode.NONE)) this.#ledger.acknowledged.push(offset)
    if (codes.has(ErrorCode.STALE_MEMBER_EPOCH)) this.#run.countEvent(committerEvents.staleEpoch)
    if (codes.has(ErrorCode.UNKNOWN_MEMBER_ID)) this.#run.countEvent(committerEvents.unknownMember)
  }

  async #sendOutdatedHeartbeat(identity: GroupMetadata): Promise<void> {
    const { generationId: memberEpoch, groupId, memberId } = identity
    const request = consumerGroupHeartbeatRequest({ groupId, memberId, memberEpoch })
    for (const response of await this.#sendEverywhere(consumerGroupHeartbeatApi, request)) {
      if (response?.errorCode === ErrorCode.FENCED_MEMBER_EPOCH)
        this.#run.countEvent(committerEvents.fenced)
      // Report an accepted outdated heartbeat only if the response has a newer member epoch. A former coordinator
      // may rightly accept it, because it does not know the newer epoch.
      if (response?.errorCode === ErrorCode.NONE && response.memberEpoch > memberEpoch)
        this.#ledger.unfenced.push(`${memberId} with epoch ${memberEpoch}`)
    }
  }

  /** Sends a request to every broker, because the coordinator may have moved. */
  async #sendEverywhere<Request, Response>(
    api: Api<Request, Response>,
    request: Request,
    versionMax?: number,
  ): Promise<readonly (Response | undefined)[]> {
    const { options } = this.#incarnation
    const view = new ClusterView(options)
    const sending = options.bootstrap.map((to) => view.send(to, api, request, versionMax))
    return Promise.all(sending).finally(() => view.close())
  }

  #newOffset(partition: TopicPartition, identity: GroupMetadata): OffsetToCommit {
    return { ...partition, offset: this.#ledger.nextOffset++, metadata: signatureOf(identity) }
  }
}
