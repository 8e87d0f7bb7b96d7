import {
  type Doors,
  leaderEpoch,
  nodeId,
  offset,
  silentLogger,
  uuid,
  Wheel,
  ZERO_UUID,
} from '@samsa/base'
import type { Peer, RaftOutcome, RaftService } from '@samsa/raft'
import type {
  FetchRequest,
  FetchResponse,
  RaftRequest,
  ReplicaKey,
  VoteRequest,
  VoteResponse,
} from '@samsa/raft/core'
import { type SimHost, Simulation, type SimulationSettings } from '@samsa/testkit'
import { NetRaftTransport } from '../../../src/quorum/raft-transport.ts'
import { QuorumListener } from '../../../src/quorum/quorum-listener.ts'

export const CLUSTER_ID = 'Xn4T2NfGSnq7zQqTzP3uWg'
export const LISTENER = 'CONTROLLER'
export const REQUEST_TIMEOUT_MS = 2000

export const candidate: ReplicaKey = { id: nodeId(1), directoryId: uuid('LXhJPt2FVoAU9poXTy9PZw') }
export const asked: Peer = { id: nodeId(2), host: 'asked', port: 9093 }

export const vote: VoteRequest = {
  api: 'Vote',
  epoch: leaderEpoch(5),
  candidate,
  voter: { id: nodeId(2), directoryId: ZERO_UUID },
  logEnd: { offset: offset(100), epoch: leaderEpoch(4) },
  isPreVote: true,
}

export const fetch: FetchRequest = {
  api: 'Fetch',
  epoch: leaderEpoch(5),
  replica: candidate,
  logEnd: vote.logEnd,
  highWatermark: 99,
  waitMsMax: 500,
  bytesMax: 1_048_576,
}

const leader = {
  error: 'NONE',
  epoch: leaderEpoch(5),
  leaderId: nodeId(2),
  leaderEndpoints: [{ name: LISTENER, host: 'asked', port: 9093 }],
} as const

export const voted: VoteResponse = { api: 'Vote', ...leader, isGranted: true }

export const fetched: FetchResponse = {
  api: 'Fetch',
  ...leader,
  highWatermark: offset(100),
  logStartOffset: offset(0),
  diverging: null,
  snapshot: null,
  records: new Uint8Array(0),
}

export interface SceneOptions {
  readonly seed?: number
  readonly settings?: Partial<SimulationSettings>
  readonly keepsTrace?: boolean
}

/** A simulation with two Raft replicas: one sends requests, and the other handles them. */
export class Scene {
  readonly simulation: Simulation
  readonly asker: SimHost
  readonly asked: SimHost
  readonly transport: NetRaftTransport

  constructor({ keepsTrace = false, seed = 1, settings = {} }: SceneOptions = {}) {
    this.simulation = new Simulation({ seed, settings, keepsTrace })
    this.asker = this.simulation.host('asker')
    this.asked = this.simulation.host('asked')
    this.transport = transportOn(this.asker.doors)
  }

  /** Starts the simulated Raft replica that receives the test's requests, on port 9093. */
  listen(raft: RaftService): Promise<QuorumListener> {
    return this.simulation.complete(() => listenOn(this.asked.doors, raft))
  }

  /** Sends a request and returns its outcome and duration in virtual milliseconds. */
  async ask(
    request: RaftRequest,
    to: Peer = asked,
  ): Promise<RaftOutcome & { readonly ms: number }> {
    const startMs = this.simulation.nowMs
    const outcome = await this.simulation.complete(() => this.send(request, to))
    return { ...outcome, ms: this.simulation.nowMs - startMs }
  }

  /** Sends a Raft request. Must be called within a simulation event. */
  send(request: RaftRequest, to: Peer = asked): Promise<RaftOutcome> {
    return new Promise((resolve) => this.transport.send(to, request, resolve))
  }
}

export function listenOn(
  { clock, net }: Pick<Doors, 'clock' | 'net'>,
  raft: RaftService,
  port = 9093,
): Promise<QuorumListener> {
  const place = { host: '', port, clusterId: CLUSTER_ID, listenerName: LISTENER }
  return QuorumListener.open({ ...place, net, clock, logger: silentLogger, raft })
}

export function transportOn({ clock, net }: Pick<Doors, 'clock' | 'net'>): NetRaftTransport {
  return new NetRaftTransport({
    net,
    clock,
    wheel: new Wheel(clock),
    logger: silentLogger,
    nodeId: candidate.id,
    wireContext: { clusterId: CLUSTER_ID, listenerName: LISTENER },
    requestTimeoutMs: REQUEST_TIMEOUT_MS,
  })
}
