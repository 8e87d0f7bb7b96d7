import type { LeaderEpoch, NodeId } from '@samsa/base'
import type { RaftNode } from '@samsa/raft'
import type {
  ActiveController,
  MetadataLoader,
  MissingBrokers,
  SnapshotGenerator,
  UncleanElections,
} from '@samsa/metadata'
import type { LeaderWatch } from '../quorum/leader-watch.ts'
import { ImageConditions } from '../registration/image-conditions.ts'
import type { Failure } from './failure.ts'

export interface NodeMetadataParts {
  readonly raft: RaftNode
  readonly loader: MetadataLoader
  readonly controller: ActiveController
  readonly leaders: LeaderWatch
  readonly missingBrokers: MissingBrokers
  readonly snapshots: SnapshotGenerator
  readonly uncleanElections: UncleanElections
  readonly failure: Failure
}

/**
 * The metadata of one node: its replica of the log, the image that follows it, and the controller that
 * writes it while this node leads the quorum.
 */
export class NodeMetadata {
  readonly raft: RaftNode
  readonly reader: MetadataLoader
  readonly controller: ActiveController
  readonly leaders: LeaderWatch
  readonly missingBrokers: MissingBrokers
  readonly uncleanElections: UncleanElections
  readonly conditions: ImageConditions
  readonly #snapshots: SnapshotGenerator
  readonly #failure: Failure

  constructor(parts: NodeMetadataParts) {
    this.raft = parts.raft
    this.reader = parts.loader
    this.controller = parts.controller
    this.leaders = parts.leaders
    this.missingBrokers = parts.missingBrokers
    this.uncleanElections = parts.uncleanElections
    this.conditions = new ImageConditions()
    this.#snapshots = parts.snapshots
    this.#failure = parts.failure
    this.reader.subscribe(this.conditions)
  }

  /** Of the quorum, as this node has it. */
  get leaderEpoch(): LeaderEpoch {
    return this.raft.leaderAndEpoch().epoch
  }

  /** The leader of the quorum, unless it has fallen silent: a replica goes on naming that one until there is another. */
  get liveLeaderId(): NodeId | undefined {
    return this.raft.hasLiveLeader ? this.raft.state.leaderId : undefined
  }

  /**
   * Takes part in the quorum; resolves once the image has everything that was committed by then, in a new
   * cluster what formatting asked for. Rejects when the metadata fails.
   */
  async start(): Promise<void> {
    this.raft.start().catch(() => undefined)
    await this.raft.whenCaughtUp()
    await this.reader.whenIdle()
    await this.orFailed(this.conditions.when(({ features }) => features.metadataVersion > 0))
    if (this.raft.hasMoved) await this.#snapshots.writeNow()
    this.#snapshots.start()
  }

  /** Settles as `work` does, unless the metadata fails first. */
  orFailed<Value>(work: Promise<Value>): Promise<Value> {
    return this.#failure.orRejected(work)
  }

  /** Fails the node, and its start where that is under way. */
  fail(error: Error): void {
    this.#failure.happened(error)
  }

  /** Whoever waits through `orFailed` is told so: others may take as long as they like. */
  giveUp(reason: Error): void {
    this.#failure.giveUp(reason)
  }

  /** Takes no part any more, as after a crash. */
  abandon(): void {
    this.controller.resign()
    this.missingBrokers.close()
    void this.#snapshots.close()
    this.raft.abandon()
  }

  /** Waits until what was appended is on disk, then stops. The log stays open: it is its manager's. */
  async close(): Promise<void> {
    this.controller.resign()
    this.missingBrokers.close()
    await this.#snapshots.close()
    await this.raft.close()
  }
}
