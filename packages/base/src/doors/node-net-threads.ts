/** Network threads as Node.js worker threads: the main thread's side first, then the worker's. */
import fs from 'node:fs'
import net from 'node:net'
import {
  MessageChannel,
  type MessagePort,
  parentPort,
  receiveMessageOnPort,
  type Transferable,
  Worker,
  workerData,
} from 'node:worker_threads'

import { assert } from '../errors.ts'
import type { Net, NetThread, NetThreadHandlers, NetThreads, Socket } from './net.ts'
import type { BorrowedFiles, NetThreadMain } from './net-thread-port.ts'
import { AcceptedSocket, type TcpHandle } from './node-accepted-socket.ts'
import type { SendLimits } from './node-file-sending.ts'
import { NodeClock } from './node-clock.ts'
import { readFrom, readNowFrom } from './node-disk.ts'
import { clearTimeout, setImmediate, setTimeout } from './node-timers.ts'

/** A network thread's garbage is short-lived and small, so V8's default young generation would only waste memory. */
const YOUNG_GENERATION_MB_MAX = 12

/** The messages on a worker's `parentPort`. */
const WAKE = 0
const EXIT = 1
/** A worker that is asked to exit is terminated after this long, in case it is blocked. */
const EXIT_MS_MAX = 2000

interface NetWorkerData {
  readonly setup: unknown
  /** Carries values and sockets. It has no listener, so the worker takes each one exactly when it needs it. */
  readonly queue: MessagePort
}

/** An accepted connection that is being transferred to a network thread. */
export interface MovedSocket {
  readonly handle: TcpHandle
  readonly limits: SendLimits
}

/** Whether this version of Node.js can move a socket to a worker thread. Node 22 and Windows cannot. */
export function canMoveSockets(): boolean {
  const symbols = Object.getOwnPropertySymbols(net.Socket.prototype)
  const isTransferable = symbols.some(({ description }) => description?.includes('transfer'))
  return isTransferable && process.platform !== 'win32'
}

export class NodeNetThreads implements NetThreads {
  runningCount = 0
  readonly #workerUrl: URL

  /** The worker module must call `runNetThread`. */
  constructor(workerUrl: URL) {
    this.#workerUrl = workerUrl
  }

  start(setup: unknown, handlers: NetThreadHandlers): NetThread {
    this.runningCount++
    return new NodeNetThread(this.#workerUrl, setup, {
      ...handlers,
      onExit: (failure) => {
        this.runningCount--
        handlers.onExit(failure)
      },
    })
  }
}

class NodeNetThread implements NetThread {
  readonly #queue: MessagePort
  /** Undefined if Node.js could not create the worker. */
  readonly #worker: Worker | undefined
  #failure: Error | undefined
  #isStopped = false

  constructor(url: URL, setup: unknown, handlers: NetThreadHandlers) {
    const { port1, port2 } = new MessageChannel()
    this.#queue = port1
    const onExit = (): void => {
      port1.close()
      const failure = this.#failure ?? new Error('the thread exited')
      handlers.onExit(this.#isStopped ? undefined : failure)
    }
    try {
      this.#worker = new Worker(url, {
        name: 'network',
        workerData: { setup, queue: port2 } satisfies NetWorkerData,
        transferList: [port2],
        resourceLimits: { maxYoungGenerationSizeMb: YOUNG_GENERATION_MB_MAX },
      })
    } catch (error) {
      this.#worker = undefined
      this.#failure = error as Error
      setImmediate(onExit)
      return
    }
    this.#worker.on('message', () => handlers.onWake())
    this.#worker.on('error', (error: Error) => void (this.#failure = error))
    this.#worker.on('exit', onExit)
  }

  get busyMs(): number {
    return this.#worker?.performance.eventLoopUtilization().active ?? 0
  }

  wake(): void {
    this.#worker?.postMessage(WAKE)
  }

  send(value: unknown): void {
    this.#queue.postMessage(value)
  }

  sendSocket(socket: Socket): (() => void) | undefined {
    if (this.#worker === undefined || !(socket instanceof AcceptedSocket)) return undefined
    try {
      return socket.move((handle, limits) => {
        const moved: MovedSocket = { handle, limits }
        this.#queue.postMessage(moved, [handle as unknown as Transferable])
      })
    } catch {
      return undefined
    }
  }

  /** Lets the worker exit by itself, because terminating one while it loads a native library aborts the process. */
  stop(): void {
    this.#isStopped = true
    const worker = this.#worker
    if (worker === undefined) return
    worker.postMessage(EXIT)
    const timer = setTimeout(() => void worker.terminate(), EXIT_MS_MAX).unref()
    worker.once('exit', () => clearTimeout(timer))
  }
}

/** Runs a network thread's program in the current worker thread. `network` provides the thread's sockets. */
export function runNetThread(
  main: NetThreadMain,
  network: Net & { adopt(moved: MovedSocket): Socket },
): void {
  const parent = parentPort
  assert(parent !== null, 'a network thread must run in a worker thread')
  const { setup, queue } = workerData as NetWorkerData
  const receive = (): unknown => {
    const received = receiveMessageOnPort(queue)
    assert(received !== undefined, 'the main thread must send a value before it is received')
    return received.message
  }
  const program = main({
    setup,
    clock: new NodeClock(),
    net: network,
    files: borrowedFiles,
    wake: () => parent.postMessage(WAKE),
    receive,
    receiveSocket: () => network.adopt(receive() as MovedSocket),
  })
  // In a worker, `process.exit` ends only the thread.
  parent.on('message', (message) => (message === EXIT ? process.exit() : program.onWake()))
}

/** Placeholder path for a network thread's read errors. The main thread repeats the read and reports the real path. */
const BORROWED_PATH = 'a log segment'

const borrowedFiles: BorrowedFiles = {
  readNow: (file, into, position) => readNowFrom(fs, { file, path: BORROWED_PATH }, into, position),
  read: (file, into, position, done) =>
    readFrom(fs, { file, path: BORROWED_PATH }, into, 0, position, done),
}
