import { assert, DiskError } from '@samsa/base'
import type { BorrowedFiles, NetThread, NetThreadHandlers, NetThreadMain } from '@samsa/base'
import type { NetThreadPort, NetThreads, Socket } from '@samsa/base'

import { Phase } from './event-queue.ts'
import type { Prng } from './prng.ts'
import { SimClock } from './sim-clock.ts'
import { attempt, type SimDisk } from './sim-disk.ts'
import { SimNet } from './sim-net.ts'
import type { SimNetwork } from './sim-network.ts'
import { SimProcess } from './sim-process.ts'
import { SimSocket } from './sim-socket.ts'
import type { Range } from './simulation-options.ts'

/**
 * The network threads of one simulated process. They run their real program on real shared memory, but take turns
 * with the main thread one event at a time, so a race within an event cannot occur.
 */
export class SimNetThreads implements NetThreads {
  /** This many of the next threads fail to start. */
  failingStarts = 0
  readonly #process: SimProcess
  readonly #network: SimNetwork
  readonly #disk: SimDisk
  readonly #main: () => NetThreadMain | undefined
  #threads: SimNetThread[] = []
  #startedCount = 0

  constructor(
    process: SimProcess,
    network: SimNetwork,
    disk: SimDisk,
    main: () => NetThreadMain | undefined,
  ) {
    this.#process = process
    this.#network = network
    this.#disk = disk
    this.#main = main
  }

  /** The threads that are starting or running, oldest first. */
  get running(): readonly SimNetThread[] {
    return this.#threads.filter(({ isAlive }) => isAlive)
  }

  start(setup: unknown, handlers: NetThreadHandlers): SimNetThread {
    const { host, incarnation, simulation } = this.#process
    const isFailing = this.failingStarts > 0
    if (isFailing) this.failingStarts--
    const thread = new SimNetThread({
      parent: this.#process,
      network: this.#network,
      disk: this.#disk,
      random: simulation.random(`thread/${host.name}/${incarnation}/${this.#startedCount++}`),
      main: isFailing ? undefined : this.#main(),
      setup: structuredClone(setup),
      handlers,
    })
    this.#threads = [...this.running, thread]
    return thread
  }
}

interface SimNetThreadOptions {
  readonly parent: SimProcess
  readonly network: SimNetwork
  readonly disk: SimDisk
  readonly random: Prng
  /** Undefined if the thread fails to start. */
  readonly main: NetThreadMain | undefined
  readonly setup: unknown
  readonly handlers: NetThreadHandlers
}

/**
 * A simulated network thread. It owns its events and sockets as a process does, so they are delayed while it stalls
 * and dropped when it dies. An exception in its program is a bug, and fails the simulation.
 */
export class SimNetThread implements NetThread {
  /** Computation takes no virtual time. */
  readonly busyMs: number = 0
  /** The value that the thread's program returned; undefined until it has started. */
  program: ReturnType<NetThreadMain> | undefined = undefined
  readonly #options: SimNetThreadOptions
  readonly #process: SimProcess
  readonly #net: SimNet
  readonly #sent: unknown[] = []
  #hasExited = false

  constructor(options: SimNetThreadOptions) {
    const { host, incarnation, simulation } = options.parent
    this.#options = options
    this.#process = new SimProcess(host, simulation, incarnation)
    this.#net = new SimNet(this.#process, options.network, () => undefined)
    // The thread is frozen while it starts, which also delays the events of the sockets that it is sent.
    this.#process.frozenUntilUs = simulation.nowUs + this.#draw(simulation.settings.threadStartUs)
    simulation.schedule(0, Phase.io, this.#process, () => this.#run())
  }

  get isAlive(): boolean {
    return this.#process.isAlive
  }

  wake(): void {
    this.#notify(this.#process, 'thread.wake', () => {
      if (this.program === undefined) this.wake()
      else this.program.onWake()
    })
  }

  send(value: unknown): void {
    this.#sent.push(structuredClone(value))
  }

  sendSocket(socket: Socket): (() => void) | undefined {
    if (!(socket instanceof SimSocket) || socket.isDestroyed) return undefined
    this.#options.network.move(socket, this.#process, this.#net.scratch)
    this.#sent.push(socket)
    // The simulated network has no limit on accepted connections.
    return () => {}
  }

  stop(): void {
    this.#end(undefined)
  }

  /** Ends the thread between two events, as if its program had thrown. */
  kill(): void {
    this.#end(new Error('the simulation killed the thread'))
  }

  /** Pauses only this thread for `ms`. */
  stall(ms: number): void {
    const untilUs = this.#process.simulation.nowUs + Math.round(ms * 1000)
    this.#process.frozenUntilUs = Math.max(this.#process.frozenUntilUs, untilUs)
  }

  /** Ends the thread without notifying its process, which has died. */
  abandon(isPowerCut: boolean): void {
    this.#process.isAlive = false
    this.#options.network.onProcessDied(this.#process, isPowerCut)
  }

  #run(): void {
    const { main } = this.#options
    this.#process.record('thread.start', 0)
    if (main === undefined) this.#end(new Error('the simulation made the thread fail to start'))
    else this.program = main(this.#createPort())
  }

  #end(failure: Error | undefined): void {
    if (!this.isAlive) return
    const { handlers, parent } = this.#options
    this.abandon(false)
    this.#notify(parent, 'thread.exit', () => {
      this.#hasExited = true
      handlers.onExit(failure)
    })
  }

  #createPort(): NetThreadPort {
    const { handlers, parent, setup } = this.#options
    const receive = (): unknown => {
      assert(this.#sent.length > 0, 'the main thread must send a value before it is received')
      return this.#sent.shift()
    }
    const wakeParent = (): void => {
      if (!this.#hasExited) handlers.onWake()
    }
    return {
      setup,
      clock: new SimClock(this.#process),
      net: this.#net,
      files: this.#createFiles(),
      wake: () => this.#notify(parent, 'thread.wakeMain', wakeParent),
      receive,
      receiveSocket() {
        const socket = receive()
        assert(socket instanceof SimSocket, 'sockets and values must be received in order')
        return socket
      },
    }
  }

  #createFiles(): BorrowedFiles {
    const { disk } = this.#options
    const { simulation } = this.#process
    const { diskReadUs } = simulation.settings
    return {
      readNow(file, into, position) {
        simulation.spendUs(diskReadUs.low)
        try {
          return disk.readBorrowed(file, into, position)
        } catch (error) {
          if (error instanceof DiskError) throw error
          // The caller may be a microtask, in which an exception would end the process without naming the seed.
          simulation.schedule(0, Phase.timer, undefined, () => {
            throw error
          })
          return 0
        }
      },
      read: (file, into, position, done) => {
        simulation.schedule(this.#draw(diskReadUs), Phase.io, this.#process, () => {
          const outcome = attempt(() => disk.readBorrowed(file, into, position))
          if (outcome instanceof DiskError) done(outcome, 0)
          else done(null, outcome)
        })
      },
    }
  }

  #notify(receiver: SimProcess, call: string, run: () => void): void {
    const { simulation } = receiver
    simulation.schedule(this.#draw(simulation.settings.threadWakeUs), Phase.io, receiver, () => {
      receiver.record(call, 0)
      run()
    })
  }

  #draw({ low, high }: Range): number {
    return this.#options.random.between(low, high)
  }
}
