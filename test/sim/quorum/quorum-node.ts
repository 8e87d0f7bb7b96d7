import {
  createMemoryPool,
  createMetrics,
  type Disk,
  leaderEpoch,
  METADATA_TOPIC_ID,
  nodeId,
  type Offset,
  offset,
  silentLogger,
  type Uuid,
} from '@samsa/base'
import { defaultLogConfig, openPartitionLog, type OwnedPartitionLog } from '@samsa/log'
import { topicRecord, topicRecordSchema } from '@samsa/protocol'
import {
  type CommittedBatch,
  type LeaderAndEpoch,
  metadataRecord,
  type MetadataRecord,
  RaftNode,
  readSnapshotFile,
  type SnapshotStream,
  snapshotFileName,
  votersOf,
} from '@samsa/raft'
import { defaultTimeouts, type RaftConfig, type VoterSet } from '@samsa/raft/core'
import type { SimHost, VolumeImage } from '@samsa/testkit'
import { DATA, simulatedTools } from '../support/simulated-node.ts'
import type { CommittedHistory } from './committed-history.ts'
import type { VoteChecker } from './vote-checker.ts'
import { LISTENER, PORT, serve, transportOf } from './links.ts'

export const METADATA: string = `${DATA}/__cluster_metadata-0`
const KEYS = 16

export interface QuorumNodeOptions {
  readonly host: SimHost
  readonly id: number
  readonly directoryId: Uuid
  readonly staticVoters: VoterSet
  /** Returns the bootstrap servers that the node's config has when it starts. */
  readonly bootstrap: () => RaftConfig['bootstrap']
  readonly history: CommittedHistory
  readonly voteChecker: VoteChecker
  readonly isJoining: boolean
  /** Number of records between snapshots; 0 for no snapshots. */
  readonly snapshotRecords: number
  onFailure(node: QuorumNode, error: Error): void
}

/** Creates the directories as formatting does, synced so that they survive any crash. */
export async function createDirectories(disk: Disk): Promise<void> {
  if ((await disk.status(METADATA)) !== undefined) return
  if ((await disk.status(DATA)) === undefined) await disk.makeDirectory(DATA)
  await disk.makeDirectory(METADATA)
  await disk.syncDirectory(DATA)
  await disk.syncDirectory('/')
}

/** A Raft replica on a simulated host, with a small key-value state machine that it stores in snapshots. */
export class QuorumNode {
  readonly options: QuorumNodeOptions
  readonly host: SimHost
  readonly id: number
  /** The listener's port. A change takes effect at the next start. */
  port: number
  raft: RaftNode | undefined
  log: OwnedPartitionLog | undefined
  readonly #emptyVolume: VolumeImage
  #directoryId: Uuid
  #lostEnd: number
  readonly #values: string[]
  #appliedEnd: Offset
  #leader: LeaderAndEpoch | undefined
  /** The metadata batch that this node applied most recently; undefined if it has loaded a snapshot since. */
  #lastBatch: CommittedBatch | undefined
  #recordsSinceSnapshot: number
  #isSnapshotting: boolean

  constructor(options: QuorumNodeOptions) {
    this.options = options
    this.host = options.host
    this.id = options.id
    this.port = PORT
    this.raft = undefined
    this.log = undefined
    this.#emptyVolume = this.host.volume.image()
    this.#directoryId = options.directoryId
    this.#lostEnd = 0
    this.#values = Array.from({ length: KEYS }, () => '')
    this.#appliedEnd = offset(0)
    this.#leader = undefined
    this.#lastBatch = undefined
    this.#recordsSinceSnapshot = 0
    this.#isSnapshotting = false
  }

  get name(): string {
    return this.host.name
  }

  /** The directory ID of the node's disk. `wipe` changes it. */
  get directoryId(): Uuid {
    return this.#directoryId
  }

  /**
   * Whether the node has flushed all records before the given end offset, and the last of them has the given epoch.
   * If so, its log matches the other nodes' logs up to there. Records count even if their disk was replaced later.
   */
  hasFlushed(end: number, epoch: number | undefined): boolean {
    const { log } = this
    if (end <= this.#lostEnd) return true
    if (log === undefined || log.recoveryPoint < end) return false
    const its = log.epochForOffset(offset(end - 1))
    return its < 0 || epoch === undefined || its === epoch
  }

  get isRunning(): boolean {
    return this.host.state === 'running' && this.raft !== undefined
  }

  get isLeading(): boolean {
    return this.isRunning && this.raft!.state.role.name === 'leader'
  }

  /** Whether this simulated node has been notified of the current KRaft leader and epoch. */
  get hasNotifiedLeader(): boolean {
    const known = this.raft?.leaderAndEpoch()
    return this.#leader?.leaderId === known?.leaderId && this.#leader?.epoch === known?.epoch
  }

  config(): RaftConfig {
    const { bootstrap, isJoining } = this.options
    return {
      ...defaultTimeouts,
      self: { id: nodeId(this.id), directoryId: this.#directoryId },
      endpoints: [{ name: LISTENER, host: this.name, port: this.port }],
      listenerName: LISTENER,
      kraftVersionMax: 1,
      bootstrap: bootstrap(),
      isJoining,
    }
  }

  async start(): Promise<void> {
    const { doors } = this.host
    const { process } = this.host
    const tools = simulatedTools()
    this.#values.fill('')
    this.#appliedEnd = offset(0)
    this.#leader = undefined
    this.#lastBatch = undefined
    this.#isSnapshotting = false
    await createDirectories(doors.disk)
    const log = await openPartitionLog({
      doors,
      memory: createMemoryPool(),
      ...tools,
      logger: silentLogger,
      metrics: createMetrics(),
      directory: DATA,
      topic: '__cluster_metadata',
      partition: 0,
      topicId: METADATA_TOPIC_ID,
      config: { ...defaultLogConfig, segmentBytes: 1024 },
    })
    const transport = transportOf(doors, nodeId(this.id), defaultTimeouts.requestTimeoutMs)
    const raft = new RaftNode({
      ...doors,
      logger: {
        ...silentLogger,
        // No scenario damages files, so a node that reports a loss raises a false alarm.
        log: (_level, message) => {
          if (/has lost records|metadata is lost|missing or outdated/.test(message)) {
            this.options.onFailure(this, new Error(`false alarm: ${message}`))
          }
        },
      },
      tools,
      config: this.config(),
      log,
      staticVoters: this.options.staticVoters,
      appendLingerMs: 25,
      // Use a retention time of 30 minutes, which the simulation can exceed by shifting the wall clock by up to an
      // hour.
      retention: { bytesMax: 8192, msMax: 1_800_000 },
      transport,
      onFailure: (error) => this.options.onFailure(this, error),
    })
    raft.register({
      handleCommit: (batches) => this.#apply(batches),
      handleLoadSnapshot: (snapshot) => this.#load(snapshot),
      handleLeaderChange: (leader) => this.#onLeaderChange(leader),
    })
    await raft.load()
    const { self } = this.config()
    this.options.voteChecker.restarted(self, raft.state.epoch)
    await serve(doors, this.options.voteChecker.observe(self, raft), this.port)
    if (!process.isAlive) return
    this.log = log
    this.raft = raft
    void raft.start().catch(() => undefined)
  }

  /** Replaces the node's simulated disk with an empty one, which it uses from its next start. */
  wipe(directoryId: Uuid): void {
    this.host.volume.restore(this.#emptyVolume)
    this.#directoryId = directoryId
    this.#lostEnd = Math.max(this.#lostEnd, this.log?.recoveryPoint ?? 0)
    this.raft = undefined
    this.log = undefined
  }

  /** Appends a record if this node is the KRaft leader; otherwise returns false. */
  append(value: string): boolean {
    const { raft } = this
    if (!this.isLeading || raft === undefined) return false
    const { epoch } = raft.state
    try {
      const records = [metadataRecord(topicRecordSchema, topicRecord({ name: value }))]
      this.options.history.promised(epoch, raft.append(epoch, records), value)
      return true
    } catch (error) {
      if ((error as { code?: string }).code === 'RAFT_NOT_LEADER') return false
      throw error
    }
  }

  #apply(batches: readonly CommittedBatch[]): void {
    const { history, snapshotRecords } = this.options
    for (const batch of batches) {
      if (batch.baseOffset !== this.#appliedEnd) {
        throw new Error(
          `received a batch at offset ${batch.baseOffset}, expected ${this.#appliedEnd}`,
        )
      }
      this.#applyRecords(batch.records)
      this.#appliedEnd = offset(batch.lastOffset + 1)
      this.#recordsSinceSnapshot += batch.records.length
      history.committed(this.name, batch, this.#values)
    }
    this.#lastBatch = batches.at(-1)!
    if (snapshotRecords > 0 && this.#recordsSinceSnapshot >= snapshotRecords) this.takeSnapshot()
  }

  #applyRecords(records: Iterable<MetadataRecord>): void {
    for (const { message } of records) {
      const { name } = message as { readonly name: string }
      this.#values[Number(name.slice(1)) % KEYS] = name
    }
  }

  /** Takes a snapshot of the applied state. Some scenarios call this on a timer, whatever the node is doing. */
  takeSnapshot(): void {
    if (this.#lastBatch === undefined || this.#recordsSinceSnapshot === 0) return
    if (this.host.isFrozen) return
    this.#writeSnapshot(this.#lastBatch)
  }

  /**
   * Checks that a node is notified of its leadership only after it has applied all records of earlier epochs, as a
   * controller requires.
   */
  #onLeaderChange(leader: LeaderAndEpoch): void {
    this.#leader = leader
    if (leader.leaderId !== this.id) return
    const { epoch, role } = this.raft!.state
    if (role.name !== 'leader' || epoch !== leader.epoch) {
      throw new Error(
        `was notified of its leadership of epoch ${leader.epoch}, which has already ended`,
      )
    }
    if (this.#appliedEnd > role.epochStartOffset) return
    throw new Error(
      `was notified of its leadership at offset ${this.#appliedEnd}, but its epoch starts at ${role.epochStartOffset}`,
    )
  }

  #writeSnapshot({ appendTimestampMs, leaderEpoch: epoch }: CommittedBatch): void {
    const { raft } = this
    if (raft === undefined || this.#isSnapshotting) return
    this.#isSnapshotting = true
    this.#recordsSinceSnapshot = 0
    const records = this.#values
      .filter((name) => name !== '')
      .map((name) => metadataRecord(topicRecordSchema, topicRecord({ name })))
    const id = { offset: this.#appliedEnd, epoch: leaderEpoch(epoch) }
    const content = { id, lastContainedLogTimestampMs: appendTimestampMs, records }
    // Defer the snapshot until this commit listener has returned, because only then does the Raft replica count the
    // commit as delivered.
    this.host.doors.clock.afterIo(() => {
      raft
        .createSnapshot(content)
        .then(() => this.#checkSnapshot(id))
        .then(
          () => {
            this.#isSnapshotting = false
          },
          (error: unknown) => this.options.onFailure(this, error as Error),
        )
    })
  }

  /**
   * Checks the voter set stored in a snapshot. A replica may start from that snapshot long after the log before it
   * was deleted.
   */
  async #checkSnapshot(id: SnapshotStream['id']): Promise<void> {
    const { disk } = this.host.doors
    // The snapshot may already have been deleted in favor of a newer one.
    const name = `${METADATA}/${snapshotFileName(id)}`
    const written = await readSnapshotFile(disk, name, id, simulatedTools())
    if (written === undefined || written.voters === null) return
    const voters = votersOf(written.voters)
    this.options.history.checkVoters(`a snapshot of ${this.name}`, id.offset, voters)
  }

  #load(snapshot: SnapshotStream): void {
    const { id, records } = snapshot
    this.#values.fill('')
    this.#applyRecords(records)
    this.#appliedEnd = id.offset
    this.#lastBatch = undefined
    this.#recordsSinceSnapshot = 0
    this.options.history.loaded(this.name, snapshot, this.#values)
  }
}
