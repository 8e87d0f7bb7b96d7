import { mkdir } from 'node:fs/promises'
import { join } from 'node:path'
import {
  type Address,
  createMemoryPool,
  createMetrics,
  METADATA_TOPIC_ID,
  nodeId,
  silentLogger,
  type Uuid,
  Wheel,
} from '@samsa/base'
import { createNodeDoors } from '@samsa/base/node'
import { NetRaftTransport, QuorumListener } from '@samsa/broker/quorum'
import { createBatchTools, loadNodeAccelerators } from '@samsa/broker/server'
import { defaultLogConfig, openPartitionLog, type OwnedPartitionLog } from '@samsa/log'
import { CLUSTER_METADATA } from '@samsa/protocol'
import { RaftNode } from '@samsa/raft'
import { bootstrapPeers } from '@samsa/raft/core'

export interface SamsaReplicaOptions {
  readonly id: number
  readonly directoryId: Uuid
  readonly directory: string
  readonly clusterId: string
  readonly port: number
  /** The quorum's bootstrap address, as `host:port`. */
  readonly bootstrap: string
  /** Whether the replica adds itself to the voters. */
  readonly isJoining: boolean
}

const listenerName = 'CONTROLLER'

/** A Samsa metadata log replica without the rest of a node, using real I/O. */
export class SamsaReplica {
  readonly raft: RaftNode
  readonly #log: OwnedPartitionLog
  readonly #listener: QuorumListener
  readonly #wheel: Wheel
  /** Resolves with the error if the replica fails and stops participating in the quorum. */
  readonly failed: Promise<Error>

  private constructor(
    raft: RaftNode,
    log: OwnedPartitionLog,
    listener: QuorumListener,
    wheel: Wheel,
    failed: Promise<Error>,
  ) {
    this.raft = raft
    this.#log = log
    this.#listener = listener
    this.#wheel = wheel
    this.failed = failed
  }

  static async start(options: SamsaReplicaOptions): Promise<SamsaReplica> {
    const { bootstrap, clusterId, directory, id, isJoining } = options
    const doors = createNodeDoors()
    const tools = createBatchTools(loadNodeAccelerators())
    const logger = silentLogger
    await mkdir(join(directory, `${CLUSTER_METADATA}-0`), { recursive: true })
    const log = await openPartitionLog({
      doors,
      memory: createMemoryPool(),
      ...tools,
      logger,
      metrics: createMetrics(),
      directory,
      topic: CLUSTER_METADATA,
      partition: 0,
      topicId: METADATA_TOPIC_ID,
      config: defaultLogConfig,
    })
    // Open the controller listener first, because the Raft replica needs its address.
    const late: { raft?: RaftNode } = {}
    const listener = await QuorumListener.open({
      ...doors,
      logger,
      host: '127.0.0.1',
      port: options.port,
      clusterId,
      listenerName,
      raft: { handle: (request, response) => late.raft?.handle(request, response) },
    })
    const [host = '', port] = bootstrap.split(':')
    const wheel = new Wheel(doors.clock)
    const requestTimeoutMs = 2000
    const failed = Promise.withResolvers<Error>()
    const raft = new RaftNode({
      ...doors,
      logger,
      tools,
      config: {
        self: { id: nodeId(id), directoryId: options.directoryId },
        endpoints: [{ name: listenerName, ...listener.address }],
        listenerName,
        kraftVersionMax: 1,
        bootstrap: bootstrapPeers([{ host, port: Number(port) }]),
        isJoining,
        electionTimeoutMs: 1000,
        electionBackoffMsMax: 1000,
        // Keep the fetch timeout short, because a joining replica waits for three fetch timeouts before it asks to
        // become a voter.
        fetchTimeoutMs: 1000,
        requestTimeoutMs,
        retryBackoffMs: 20,
      },
      log,
      staticVoters: [],
      appendLingerMs: 25,
      retention: { bytesMax: 100_000_000, msMax: -1 },
      transport: new NetRaftTransport({
        ...doors,
        wheel,
        logger,
        nodeId: nodeId(id),
        wireContext: { clusterId, listenerName },
        requestTimeoutMs,
      }),
      onFailure: failed.resolve,
    })
    await raft.load()
    late.raft = raft
    raft.start().catch(failed.resolve)
    return new SamsaReplica(raft, log, listener, wheel, failed.promise)
  }

  get address(): Address {
    return this.#listener.address
  }

  async close(): Promise<void> {
    await this.raft.close()
    await this.#listener.close()
    await this.#log.close()
    this.#wheel.close()
  }
}
