import type { EventOwner } from './event-queue.ts'
import type { SimWorld } from './sim-world.ts'

/**
 * The state of a simulated host. `stopped`: the OS is up and refuses connections. `down`: the host does not respond
 * at all.
 */
export type HostState = 'running' | 'stopped' | 'down'

/** The part of a simulated host that its processes and the network use. */
export interface SimMachine {
  readonly name: string
  readonly address: string
  readonly state: HostState
  /** Milliseconds added to the simulated host's wall clock, to simulate a clock that is wrong. */
  readonly wallOffsetMs: number
}

/** One run of a simulated node on its host, from start to death. Its pending events are dropped when it dies. */
export class SimProcess implements EventOwner {
  readonly host: SimMachine
  readonly simulation: SimWorld
  /** How often the host's process has been restarted; 0 for its first run. */
  readonly incarnation: number
  isAlive = true
  frozenUntilUs = 0

  constructor(host: SimMachine, simulation: SimWorld, incarnation: number) {
    this.host = host
    this.simulation = simulation
    this.incarnation = incarnation
  }

  record(call: string, checksum: number): void {
    this.simulation.trace.record(this.simulation.nowUs, this.host.name, call, checksum)
  }
}
