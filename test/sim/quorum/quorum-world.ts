import { leaderEpoch, nodeId, offset, uuid, type Uuid, ZERO_UUID } from '@samsa/base'
import { votersRecordOf, writeSnapshot } from '@samsa/raft'
import { bootstrapPeers, type RaftConfig, type Voter, type VoterSet } from '@samsa/raft/core'
import { type KillMode, type Prng, Simulation, type SimulationSettings } from '@samsa/testkit'
import { simulatedTools } from '../support/simulated-node.ts'
import { DiskFaults } from './disk-faults.ts'
import { InvariantChecker } from './invariant-checker.ts'
import { CommittedHistory } from './committed-history.ts'
import { VoteChecker } from './vote-checker.ts'
import { LISTENER, PORT } from './links.ts'
import { createDirectories, METADATA, QuorumNode } from './quorum-node.ts'
import { EventCoverage } from './event-coverage.ts'

export interface QuorumWorldOptions {
  readonly seed: number
  readonly voters: number
  readonly observers?: number
  /** 0: static voters from the config; 1: dynamic voters from the log (KIP-853). */
  readonly kraftVersion?: 0 | 1
  readonly snapshotRecords?: number
  /** Whether observers add themselves as KRaft voters automatically. */
  readonly isJoining?: boolean
  readonly settings?: Partial<SimulationSettings>
}

const BURST_MS = 200
const BURST_EVERY_MS = 10
/**
 * Limit on simulation events per millisecond, to detect busy loops. It is many times what a quorum needs under any
 * fault.
 */
const EVENTS_PER_MS_MAX = 5

/** Replicas of a metadata log on simulated hosts, checked after every event. */
export class QuorumWorld {
  readonly simulation: Simulation
  readonly random: Prng
  readonly nodes: readonly QuorumNode[]
  readonly history: CommittedHistory
  readonly coverage: EventCoverage
  readonly disks: DiskFaults
  readonly checker: InvariantChecker
  readonly #options: QuorumWorldOptions
  #appended: number
  #burstUntilMs: number

  constructor(options: QuorumWorldOptions) {
    const { isJoining = false, kraftVersion = 0, observers = 0, seed, voters } = options
    this.simulation = new Simulation({
      seed,
      ...(options.settings && { settings: options.settings }),
    })
    this.random = this.simulation.random('world')
    this.history = new CommittedHistory()
    this.coverage = new EventCoverage()
    this.disks = new DiskFaults()
    this.#options = options
    this.#appended = 0
    this.#burstUntilMs = 0
    const ids = Array.from({ length: voters + observers }, (_, index) => index + 1)
    const staticVoters =
      kraftVersion === 1 ? [] : ids.slice(0, voters).map((id) => voterOf(id, ZERO_UUID))
    const bootstrap = (): RaftConfig['bootstrap'] =>
      bootstrapPeers(this.firstVoters.map(({ name, port }) => ({ host: name, port })))
    const voteChecker = new VoteChecker()
    this.nodes = ids.map(
      (id) =>
        new QuorumNode({
          host: this.simulation.host(`n${id}`),
          id,
          directoryId: directoryOf(id, 0),
          staticVoters,
          bootstrap,
          history: this.history,
          voteChecker,
          isJoining,
          snapshotRecords: options.snapshotRecords ?? 0,
          onFailure: (node, error) => this.#failed(node, error),
        }),
    )
    this.checker = new InvariantChecker(this.nodes, this.history, this.coverage)
  }

  get firstVoters(): readonly QuorumNode[] {
    return this.nodes.slice(0, this.#options.voters)
  }

  get hasStaticVoters(): boolean {
    return (this.#options.kraftVersion ?? 0) === 0
  }

  /** The KRaft leader with the highest epoch, ignoring frozen nodes. */
  get leader(): QuorumNode | undefined {
    return this.nodes
      .filter((node) => node.isLeading && !node.host.isFrozen)
      .sort((a, b) => b.raft!.state.epoch - a.raft!.state.epoch)[0]
  }

  /** Formats the initial voters. This is needed only with `kraft.version` 1. */
  async format(): Promise<void> {
    const { kraftVersion = 0, voters } = this.#options
    if (kraftVersion === 0) return
    const first = this.nodes.slice(0, voters)
    const set: VoterSet = first.map(({ directoryId, id }) => voterOf(id, directoryId))
    for (const node of first) {
      await this.simulation.complete(() => formatVoter(node, set))
    }
  }

  async startAll(): Promise<void> {
    await this.format()
    for (const node of this.nodes) this.start(node)
  }

  start(node: QuorumNode): void {
    if (node.host.state !== 'running') node.host.restart()
    node.raft = undefined
    this.disks.restarted(node)
    this.checker.restarted(node)
    node.start().catch((error: unknown) => this.#failed(node, error as Error))
  }

  /**
   * Handles a node's failure. After an injected disk error the disk is repaired and the host rebooted; any other
   * error fails the run.
   */
  #failed(node: QuorumNode, error: Error): void {
    if (!this.disks.isCauseOf(node, error)) {
      return this.simulation.fail(new Error(`${node.name}: ${error.message}`, { cause: error }))
    }
    this.coverage.countEvent('a disk error stops a node')
    // Restart the node with a simulated power loss. Data that a failed sync did not persist would otherwise stay
    // readable, hiding the loss.
    this.after(0, () => this.restartNow(node, 'dropUnsynced', 2000))
  }

  kill(node: QuorumNode, mode: KillMode): void {
    if (node.host.state === 'running') node.host.kill(mode)
  }

  /** Kills the node soon, during a burst of appends, and restarts it after `downMs`. */
  restart(node: QuorumNode, mode: KillMode, downMs: number): void {
    this.duringBurst(() => this.restartNow(node, mode, downMs))
  }

  /** Kills the node now and restarts it after `downMs`. Must not be called while the node's own code is running. */
  restartNow(node: QuorumNode, mode: KillMode, downMs: number): void {
    if (node.host.state !== 'running') return
    node.host.kill(mode)
    this.after(downMs, () => {
      if (node.host.state !== 'running') this.start(node)
    })
  }

  /** Shuts the node down cleanly, so that a leader hands over first, and restarts it after `downMs`. */
  stopCleanly(node: QuorumNode, downMs: number): void {
    const { raft } = node
    if (!node.isRunning || raft === undefined) return
    raft.close().then(
      // Take the node's host down too, so that connection attempts time out instead of being refused.
      () => this.after(0, () => this.restartNow(node, 'keepAll', downMs)),
      (error: unknown) => this.#failed(node, error as Error),
    )
  }

  /** Injects a fault soon, during a burst of appends, so that the affected node has a lot of work in flight. */
  duringBurst(happen: () => void): void {
    const { nowMs } = this.simulation
    if (nowMs >= this.#burstUntilMs) {
      this.#burstUntilMs = nowMs + BURST_MS
      this.every(BURST_EVERY_MS, BURST_MS, () => this.append())
    }
    this.after(this.random.fraction() * BURST_MS, happen)
  }

  /** Replaces the disk of `node` with an empty one. The node must be down. */
  wipe(node: QuorumNode, diskNumber: number): void {
    node.wipe(directoryOf(node.id, diskNumber))
  }

  /**
   * Kills the node and restarts it on another port. The other nodes get the new port in their configs when they
   * next start.
   */
  changeAddress(node: QuorumNode): void {
    this.kill(node, 'process')
    node.port += 1
    this.after(500, () => {
      if (node.host.state !== 'running') this.start(node)
    })
  }

  after(delayMs: number, run: () => void): void {
    this.simulation.after(delayMs, run)
  }

  /** Appends one record, if there is a KRaft leader. */
  append(): boolean {
    const isAppended = this.leader?.append(`v${this.#appended}`) ?? false
    if (isAppended) this.#appended++
    return isAppended
  }

  /** Calls the callback at a fixed interval until the time limit is reached. */
  every(everyMs: number, untilMs: number, run: () => void): void {
    const endMs = this.simulation.nowMs + untilMs
    const again = (): void => {
      if (this.simulation.nowMs >= endMs) return
      run()
      this.after(everyMs, again)
    }
    this.after(everyMs, again)
  }

  /** Runs the simulation for `ms` or until `isDone`. Returns true if `isDone` was met. */
  async run(ms: number, isDone: () => boolean = () => false): Promise<boolean> {
    const { events, reason } = await this.simulation.run({
      untilMs: this.simulation.nowMs + ms,
      eventsMax: ms * EVENTS_PER_MS_MAX,
      until: () => {
        this.checker.check()
        return isDone()
      },
    })
    // If the simulation hit its event limit, the KRaft replicas are probably in a busy loop, repeating requests
    // without waiting.
    if (reason === 'events') throw new Error(`busy loop: ${events} events in less than ${ms} ms`)
    if (reason === 'idle')
      throw new Error('the simulation has no pending events, but a running quorum always has some')
    return reason === 'until'
  }
}

function directoryOf(id: number, diskNumber: number): Uuid {
  return uuid(`${String(id).padStart(10, 'd')}${String(diskNumber).padStart(11, 'l')}A`)
}

function voterOf(id: number, directoryId: Uuid): Voter {
  return {
    id: nodeId(id),
    directoryId,
    endpoints: [{ name: LISTENER, host: `n${id}`, port: PORT }],
    kraftVersionMin: 0,
    kraftVersionMax: 1,
  }
}

async function formatVoter({ host }: QuorumNode, voters: VoterSet): Promise<void> {
  const { disk } = host.doors
  await createDirectories(disk)
  const snapshot = {
    id: { offset: offset(0), epoch: leaderEpoch(0) },
    lastContainedLogTimestampMs: 0,
    kraftVersion: 1,
    voters: votersRecordOf(voters),
    records: [],
  }
  await writeSnapshot(disk, METADATA, snapshot, simulatedTools(), 0)
}
