import { type Doors, type Net, silentLogger } from '@samsa/base'
import { type SimHost, Simulation, type SimulationSettings } from '@samsa/testkit'
import type { DoorWorld } from '@samsa/testkit/conformance'
import { NetworkThreads, type NetworkThreadsOptions } from '../../src/threads/network-threads.ts'
import type { ThreadProgram } from '../../src/threads/thread-program.ts'
import { createPoisoningProgram } from './poisoning-program.ts'

/** Creates network threads whose rings are as small as possible, so that they wrap around and fill up. */
export function createThreads(
  { clock, net }: Doors,
  options: Partial<NetworkThreadsOptions> = {},
): NetworkThreads {
  return new NetworkThreads({
    net,
    door: net.threads!()!,
    clock,
    logger: silentLogger,
    threadsMax: () => 1,
    frameBytesMax: 2 * 1024 * 1024,
    ringBytes: 160 * 1024,
    ...options,
  })
}

/** Returns the same I/O interfaces, except that the threads serve all accepted and outgoing connections. */
export function servedBy(threads: NetworkThreads, doors: Doors): Doors {
  const net: Net = {
    listen: (options, onConnection) =>
      doors.net.listen(options, (socket) => onConnection(threads.adopt(socket))),
    connect: (to, tls) => threads.connect(to, tls),
  }
  return { ...doors, net }
}

export interface ThreadWorldOptions extends Partial<NetworkThreadsOptions> {
  readonly seed?: number
  readonly settings?: Partial<SimulationSettings>
  /** Which end of a connection has network threads. By default it is the accepting one. */
  readonly threadedEnd?: 'accepting' | 'connecting'
}

/** Two simulated hosts, one of which has network threads. */
export class ThreadWorld implements DoorWorld {
  readonly host: string = 'node'
  readonly root: string = '/data'
  readonly simulation: Simulation
  /** The host that has the threads. */
  readonly threaded: SimHost
  readonly threads: NetworkThreads
  readonly doors: Doors
  readonly peer: Doors
  /** The threads' log lines, as `level: message`. */
  readonly logged: string[] = []
  threadsMax = 1

  constructor({ seed = 1, settings = {}, threadedEnd, ...options }: ThreadWorldOptions = {}) {
    this.simulation = new Simulation({ seed, settings })
    const [node, peer] = [this.simulation.host(this.host), this.simulation.host('peer')]
    node.volume.makeDirectories(this.root)
    this.threaded = threadedEnd === 'connecting' ? peer : node
    this.threaded.netThreadMain = (port) => createPoisoningProgram(port)
    this.threads = createThreads(this.threaded.doors, {
      logger: { log: (level, message) => void this.logged.push(`${level}: ${message}`) },
      threadsMax: () => this.threadsMax,
      ...options,
    })
    const served = servedBy(this.threads, this.threaded.doors)
    this.doors = this.threaded === node ? served : node.doors
    this.peer = this.threaded === peer ? served : peer.doors
  }

  /** The program of the oldest running thread. */
  get program(): ThreadProgram {
    return this.threaded.threads.running[0]!.program as ThreadProgram
  }

  run(work: () => Promise<void>): Promise<void> {
    return this.simulation.complete(work)
  }

  stall(ms: number): void {
    this.simulation.host(this.host).freeze(ms)
  }

  /** Lets virtual time pass. */
  sleep(ms: number): Promise<void> {
    return new Promise((resolve) => {
      this.simulation.after(ms, resolve)
    })
  }

  close(): Promise<void> {
    return Promise.resolve()
  }
}

/** Wraps a test body so that it runs in a new simulation. */
export function withThreads(
  play: (world: ThreadWorld) => Promise<void>,
  options?: ThreadWorldOptions,
): () => Promise<void> {
  return () => {
    const world = new ThreadWorld(options)
    return world.run(() => play(world))
  }
}
