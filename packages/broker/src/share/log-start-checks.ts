import { Completion, TimeSlice, type Timer, type Wheel } from '@samsa/base'
import type { NodeConfig } from '@samsa/config'
import type { ShareCoordinator } from '@samsa/coordinator'
import type { MetadataDelta, MetadataImage, MetadataPublisher } from '@samsa/metadata'
import {
  listOffsetsApi,
  type ListOffsetsRequest,
  listOffsetsRequest,
  type ListOffsetsResponse,
  listOffsetsResponse,
  SHARE_GROUP_STATE,
  shareCoordinatorKey,
  type ShareStartOffset,
  shareStartOffsetsTag,
} from '@samsa/protocol'
import type { SharePartitions } from '@samsa/replica'
import { BrokerChannel, type BrokerChannelOptions } from '../channel/broker-channel.ts'

/** The bounds on `log.retention.check.interval.ms` as the pause between two rounds. */
const ROUND_PAUSE_MS_MIN = 1000
const ROUND_PAUSE_MS_MAX = 30_000
const CHECKS_AT_ONCE = 100
/** How long a client's request waits for a leader. The check goes on afterwards. */
const WAIT_MS_MAX = 1000

interface Check extends ShareStartOffset {
  readonly onDone: () => void
}

export interface LogStartParts {
  readonly config: NodeConfig
  readonly wheel: Wheel
  readonly coordinator: ShareCoordinator
  readonly partitions: SharePartitions
}

/**
 * Finds the records that retention or DeleteRecords has taken from groups without members. A partition leader does not
 * know such groups, so the share coordinator sends it their start offsets at intervals. The leader does the counting,
 * because only it knows which records are acquired and can still be accepted.
 */
export class LogStartChecks implements MetadataPublisher {
  readonly name = 'log start checks'
  readonly #options: BrokerChannelOptions
  readonly #parts: LogStartParts
  readonly #channel: BrokerChannel<Check, ListOffsetsRequest, ListOffsetsResponse>
  #timer: Timer | undefined
  #isClosed = false

  constructor(options: BrokerChannelOptions, parts: LogStartParts) {
    this.#options = options
    this.#parts = parts
    this.#channel = new BrokerChannel<Check, ListOffsetsRequest, ListOffsetsResponse>(options, {
      api: listOffsetsApi,
      keyOf: ({ groupId, topicId, partition }) => shareCoordinatorKey(groupId, topicId, partition),
      // Apache Kafka skips the tag, and has nothing to do for a request without topics.
      buildRequest: (checks) =>
        listOffsetsRequest({
          replicaId: -1,
          unknownTaggedFields: shareStartOffsetsTag.encode(checks),
        }),
      onResponse: (checks) => {
        for (const { onDone } of checks) onDone()
      },
    })
  }

  /** Checks one share partition now. Resolves once its leader has stored the result, has failed, or takes too long. */
  check(start: ShareStartOffset): Promise<void> {
    if (this.#isClosed) return Promise.resolve()
    return new Promise((resolve) => {
      const deadlineMs = this.#options.clock.monotonicMs() + WAIT_MS_MAX
      const timer = this.#parts.wheel.schedule(deadlineMs, resolve)
      void this.#send(start)
        .then(resolve)
        .finally(() => timer.cancel())
    })
  }

  /** Handles the checks of another broker. */
  serve(starts: readonly ShareStartOffset[]): Completion<ListOffsetsResponse> {
    const done = new Completion<ListOffsetsResponse>()
    const checks = starts.map((start) => this.#parts.partitions.skipDeleted(start))
    void Promise.all(checks).then(() => done.resolve(listOffsetsResponse()))
    return done
  }

  publish(_delta: MetadataDelta, { topics }: MetadataImage): void {
    this.#channel.dropFencedBrokers()
    if (this.#timer === undefined && topics.byName(SHARE_GROUP_STATE)) this.#scheduleRound()
  }

  close(): void {
    this.#isClosed = true
    this.#timer?.cancel()
    this.#channel.close()
  }

  #send(start: ShareStartOffset): Promise<void> {
    const { topics } = this.#options.image()
    const leader = topics.byId(start.topicId)?.partitions[start.partition]?.leader
    if (leader === undefined || leader < 0 || this.#isClosed) return Promise.resolve()
    if (leader === this.#options.nodeId) return this.#parts.partitions.skipDeleted(start)
    return new Promise((onDone) => this.#channel.send(leader, { ...start, onDone }))
  }

  #scheduleRound(): void {
    const { config, wheel } = this.#parts
    if (this.#isClosed || wheel.isClosed) return
    const retentionMs = config.number('log.retention.check.interval.ms')
    const pauseMs = Math.min(Math.max(retentionMs, ROUND_PAUSE_MS_MIN), ROUND_PAUSE_MS_MAX)
    const dueMs = this.#options.clock.monotonicMs() + pauseMs
    this.#timer = wheel.schedule(dueMs, () => void this.#runRound())
  }

  async #runRound(): Promise<void> {
    const slice = new TimeSlice(this.#options.clock)
    const checks: Promise<void>[] = []
    for (const start of this.#parts.coordinator.startOffsets()) {
      if (checks.push(this.#send(start)) < CHECKS_AT_ONCE) continue
      await Promise.all(checks.splice(0))
      await slice.next()
    }
    await Promise.all(checks)
    this.#scheduleRound()
  }
}
