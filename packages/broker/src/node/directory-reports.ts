import { type Clock, type NodeId, type Uuid, ZERO_UUID } from '@samsa/base'
import type { LogDirectory, PartitionLog, WithheldReplica } from '@samsa/log'
import {
  type ControllerChannel,
  type DirectoryAssignment,
  LOST_DIRECTORY,
  type MetadataReader,
} from '@samsa/metadata'
import {
  assignReplicasToDirsApi,
  assignReplicasToDirsRequest,
  type AssignReplicasToDirsRequest,
  ErrorCode,
} from '@samsa/protocol'

export interface DirectoryReportsOptions {
  readonly nodeId: NodeId
  readonly clock: Clock
  readonly reader: MetadataReader
  readonly channel: ControllerChannel
  readonly brokerEpoch: () => number
  /** Called when the next heartbeat has a new offline directory to report. */
  readonly onLost: () => void
}

/** Retry delay after an AssignReplicasToDirs request fails. */
const RETRY_MS = 500

/**
 * Reports to the controller which log directory holds each replica, if the metadata differs, and tracks offline
 * directories for heartbeats (KIP-858). Assignments from one event loop turn are sent in one request.
 */
export class DirectoryReports {
  readonly #options: DirectoryReportsOptions
  /** Directories that have gone offline since startup. Every heartbeat lists them. */
  readonly #lost = new Set<Uuid>()
  /**
   * Offline log directories not yet reported to the controller. Pending directory assignments are sent first, so
   * that replicas that have already moved to another directory stay online.
   */
  #lostNow: Uuid[] = []
  /** The latest log directory assignment of each partition, kept until the controller acknowledges it. */
  readonly #assignments = new Map<string, DirectoryAssignment>()
  /**
   * The target log directory of each replica that is being moved, once the controller has been asked to assign the
   * replica to that directory.
   */
  readonly #moves = new Map<string, Uuid>()
  /** One AssignReplicasToDirs request is in flight at a time, so that the controller gets the assignments in order. */
  #isSending = false
  #isClosed = false

  constructor(options: DirectoryReportsOptions) {
    this.#options = options
  }

  /** Stops sending log directory assignments to the controller. */
  close(): void {
    this.#isClosed = true
  }

  get lostDirectories(): readonly Uuid[] {
    return [...this.#lost]
  }

  lost({ meta }: LogDirectory): void {
    // A log directory whose ID could not be read was never registered with the controller, so there is nothing to
    // report.
    if (meta.directoryId === ZERO_UUID) return
    this.#lostNow.push(meta.directoryId)
    this.#sendSoon()
  }

  /**
   * Reports a replica that was left offline at startup to the controller. The report assigns it to its missing log
   * directory, or else to the reserved LOST directory ID, so that the controller treats it as offline.
   */
  withheld({ directoryId = LOST_DIRECTORY, partition, topicId }: WithheldReplica): void {
    this.#enqueue({ topicId, partition }, directoryId)
  }

  /** Reports a newly opened log's directory to the controller, unless the metadata already has it. */
  placed(log: PartitionLog): void {
    const key = keyOf(log)
    if (this.#moves.has(key) || (this.#isKnown(log) && !this.#assignments.has(key))) return
    this.#enqueue(log, log.directoryId)
  }

  /**
   * Asks the controller to assign a moving replica to its target log directory, and returns true once the
   * controller has committed that. The metadata image is not consulted, because it may lag.
   */
  assignMove(log: PartitionLog, directoryId: Uuid): boolean {
    const key = keyOf(log)
    if (this.#moves.get(key) !== directoryId) {
      this.#moves.set(key, directoryId)
      this.#enqueue(log, directoryId)
    }
    return !this.#assignments.has(key)
  }

  /**
   * Ends a replica's move between log directories. If the move did not complete, assigns the replica back to its
   * current directory.
   */
  moveEnded(log: PartitionLog): void {
    const target = this.#moves.get(keyOf(log))
    this.#moves.delete(keyOf(log))
    if (target !== undefined && target !== log.directoryId) this.#enqueue(log, log.directoryId)
  }

  #enqueue({ topicId, partition }: Replica, directoryId: Uuid): void {
    this.#assignments.set(keyOf({ topicId, partition }), { topicId, partition, directoryId })
    this.#sendSoon()
  }

  #isKnown({ directoryId, partition, topicId }: DirectoryAssignment): boolean {
    const { nodeId, reader } = this.#options
    const image = reader.image().topics.byId(topicId)?.partitions[partition]
    return image?.directories[image.replicas.indexOf(nodeId)] === directoryId
  }

  #sendSoon(): void {
    if (this.#isSending) return
    this.#isSending = true
    this.#options.clock.afterIo(() => void this.#send())
  }

  async #send(): Promise<void> {
    if (this.#isClosed) return
    const sent = [...this.#assignments]
    const isAcknowledged = sent.length === 0 || (await this.#assign(sent.map(([, one]) => one)))
    this.#isSending = false
    if (isAcknowledged) {
      for (const [key, one] of sent) {
        if (this.#assignments.get(key) === one) this.#assignments.delete(key)
      }
      if (this.#assignments.size > 0) this.#sendSoon()
    } else this.#options.clock.setTimer(RETRY_MS, () => this.#sendSoon())
    const lost = this.#lostNow
    this.#lostNow = []
    if (lost.length === 0) return
    for (const id of lost) this.#lost.add(id)
    this.#options.onLost()
  }

  /** Sends the replicas' log directory assignments to the controller. Returns false if they must be sent again. */
  async #assign(assignments: readonly DirectoryAssignment[]): Promise<boolean> {
    const { brokerEpoch, channel, nodeId } = this.#options
    const request = requestOf(nodeId, brokerEpoch(), assignments)
    const response = await channel.send(assignReplicasToDirsApi, request).toPromise()
    // UNSUPPORTED_VERSION counts as success: it means that the `metadata.version` predates log directory
    // assignments, so there is nothing to report.
    return (
      response?.errorCode === ErrorCode.NONE ||
      response?.errorCode === ErrorCode.UNSUPPORTED_VERSION
    )
  }
}

type Replica = Omit<DirectoryAssignment, 'directoryId'>

const keyOf = ({ partition, topicId }: Replica): string => `${topicId} ${partition}`

function requestOf(
  brokerId: NodeId,
  brokerEpoch: number,
  assignments: readonly DirectoryAssignment[],
): AssignReplicasToDirsRequest {
  const unknownTaggedFields = null
  const directories = Map.groupBy(assignments, ({ directoryId }) => directoryId)
  return assignReplicasToDirsRequest({
    brokerId,
    brokerEpoch,
    directories: [...directories].map(([id, placed]) => ({
      id,
      topics: [...Map.groupBy(placed, ({ topicId }) => topicId)].map(([topicId, partitions]) => ({
        topicId,
        partitions: partitions.map(({ partition: partitionIndex }) => ({
          partitionIndex,
          unknownTaggedFields,
        })),
        unknownTaggedFields,
      })),
      unknownTaggedFields,
    })),
  })
}
