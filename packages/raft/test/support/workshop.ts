import { mkdtempSync, rmSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import {
  assert,
  createMemoryPool,
  createMetrics,
  type Disk,
  METADATA_TOPIC_ID,
  type NodeId,
  nodeId,
  type PooledMemory,
  silentLogger,
  ZERO_UUID,
} from '@samsa/base'
import { createNodeDoors, type NodeDoors } from '@samsa/base/node'
import {
  defaultLogConfig,
  type LogConfig,
  openPartitionLog,
  type OwnedPartitionLog,
} from '@samsa/log'
import { defaultTimeouts, type RaftConfig, type Voter } from '@samsa/raft/core'
import { type BatchTools, createChecksum, createCompression } from '@samsa/protocol'
import {
  type CommittedBatch,
  type ControlRecord,
  type LeaderAndEpoch,
  type MetadataRecord,
  type RaftListener,
  RaftNode,
  type RaftNodeOptions,
  type Snapshot,
  type SnapshotStream,
  unconnectedTransport,
} from '@samsa/raft'

export const tools: BatchTools = {
  checksum: createChecksum(),
  compression: createCompression(),
}

export const SELF: NodeId = nodeId(1)

const timeouts: Omit<RaftConfig, 'self'> = {
  endpoints: [],
  listenerName: 'CONTROLLER',
  kraftVersionMax: 1,
  bootstrap: [],
  isJoining: false,
  ...defaultTimeouts,
}

export function staticVoter(id: NodeId): Voter {
  return { id, directoryId: ZERO_UUID, endpoints: [], kraftVersionMin: 0, kraftVersionMax: 1 }
}

/** A listener that records everything it receives. */
export class RecordingListener implements RaftListener {
  readonly batches: CommittedBatch[] = []
  readonly snapshots: Snapshot[] = []
  readonly leaders: LeaderAndEpoch[] = []

  handleCommit(batches: readonly CommittedBatch[]): void {
    this.batches.push(...batches)
  }

  handleLoadSnapshot(snapshot: SnapshotStream): void {
    this.snapshots.push({ ...snapshot, records: [...snapshot.records] })
  }

  handleLeaderChange(leader: LeaderAndEpoch): void {
    this.leaders.push(leader)
  }

  get records(): MetadataRecord[] {
    return this.batches.flatMap(({ records }) => records)
  }

  get controls(): ControlRecord[] {
    return this.batches.flatMap(({ controlRecords }) => controlRecords)
  }
}

export interface Started {
  readonly raft: RaftNode
  readonly log: OwnedPartitionLog
  readonly listener: RecordingListener
  readonly failures: Error[]
}

/** A temporary directory with a metadata log. Disposing it checks for leaked leases and removes it. */
export class Workshop implements AsyncDisposable {
  readonly directory: string
  readonly doors: NodeDoors
  readonly memory: PooledMemory
  readonly #open: OwnedPartitionLog[]

  constructor() {
    this.directory = mkdtempSync(join(tmpdir(), 'samsa-raft-'))
    this.doors = createNodeDoors()
    this.memory = createMemoryPool({ poison: true })
    this.#open = []
  }

  get logDirectory(): string {
    return join(this.directory, '__cluster_metadata-0')
  }

  async openLog(
    disk: Disk = this.doors.disk,
    config: LogConfig = defaultLogConfig,
  ): Promise<OwnedPartitionLog> {
    const log = await openPartitionLog({
      doors: { ...this.doors, disk },
      memory: this.memory,
      ...tools,
      logger: silentLogger,
      metrics: createMetrics(),
      directory: this.directory,
      topic: '__cluster_metadata',
      partition: 0,
      topicId: METADATA_TOPIC_ID,
      config,
    })
    this.#open.push(log)
    return log
  }

  /** Loads a single-voter quorum from the directory without starting it. */
  async load(
    disk: Disk = this.doors.disk,
    options: Partial<RaftNodeOptions> = {},
    config: LogConfig = defaultLogConfig,
  ): Promise<Started> {
    const log = await this.openLog(disk, config)
    const failures: Error[] = []
    const { clock, random } = this.doors
    const self = { id: SELF, directoryId: log.directoryId }
    const raft = new RaftNode({
      clock,
      random,
      disk,
      logger: silentLogger,
      tools,
      config: { ...timeouts, self },
      log,
      staticVoters: [staticVoter(SELF)],
      appendLingerMs: 25,
      transport: unconnectedTransport(clock),
      retention: { bytesMax: -1, msMax: -1 },
      onFailure: (error) => failures.push(error),
      ...options,
    })
    const listener = new RecordingListener()
    raft.register(listener)
    await raft.load()
    return { raft, log, listener, failures }
  }

  async lead(
    disk: Disk = this.doors.disk,
    options: Partial<RaftNodeOptions> = {},
    config: LogConfig = defaultLogConfig,
  ): Promise<Started> {
    const started = await this.load(disk, options, config)
    await started.raft.start()
    return started
  }

  /** Closes the Raft node and its log, leaving the written data on disk. */
  async stop({ raft, log }: Started): Promise<void> {
    await raft.close()
    await log.close()
  }

  async [Symbol.asyncDispose](): Promise<void> {
    for (const log of this.#open) await log.abandon()
    await this.doors.compute.close()
    rmSync(this.directory, { recursive: true, force: true })
    assert(this.memory.leasedBytes === 0, 'all memory leases must be released')
  }
}
