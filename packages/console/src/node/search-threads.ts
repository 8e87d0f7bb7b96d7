import { existsSync } from 'node:fs'
import { Worker } from 'node:worker_threads'
import { type Clock, copyBytes, type Timer } from '@samsa/base'
import { ProblemError } from '../api/frame/problem.ts'
import type {
  AuthorizeSchema,
  SearchResult,
  SearchRunner,
  SearchTask,
} from '../api/records/search-task.ts'
import { Slots } from '../api/records/slots.ts'
import type { WorkerRequest, WorkerResponse } from './search-worker.ts'

const THREADS_MAX = 4
const HEAP_MIB_MAX = 512
/** An idle thread ends after this time, and gives back its memory. */
const IDLE_MS_MAX = 30_000
/** A task returns much earlier, unless a single record takes this long. Waiting for the registry does not count. */
const BUSY_MS_MAX = 10_000
const WATCH_MS = 500
/** Holds the responses of most tasks. A new buffer for each would cost frequent full garbage collections. */
const INPUT_BYTES = 5 * 1024 * 1024

interface Thread {
  readonly worker: Worker
  readonly input: SharedArrayBuffer
  idleTimer?: Timer
}

/** Returns the worker thread's source file or, in a bundle, its script. */
function findEntry(): URL {
  const source = new URL('./search-worker.ts', import.meta.url)
  return existsSync(source) ? source : new URL('./search-worker.cjs', import.meta.url)
}

/** Runs search tasks in worker threads, which start on demand. */
export class SearchThreads implements SearchRunner {
  readonly #clock: Clock
  readonly #slots = new Slots(THREADS_MAX)
  readonly #threads = new Set<Thread>()
  #idle: Thread[] = []
  #isClosed = false

  constructor(clock: Clock) {
    this.#clock = clock
  }

  run(task: SearchTask, authorize: AuthorizeSchema, signal: AbortSignal): Promise<SearchResult> {
    return this.#slots.run(async () => {
      if (this.#isClosed || signal.aborted) throw createStoppedError()
      const thread = this.#idle.pop() ?? this.#startThread()
      thread.idleTimer?.cancel()
      try {
        const result = await this.#runIn(thread, task, authorize, signal)
        if (this.#isClosed) return result
        thread.idleTimer = this.#clock.setTimer(IDLE_MS_MAX, () => void this.#endThread(thread))
        this.#idle.push(thread)
        return result
      } catch (error) {
        await this.#endThread(thread)
        if ((error as NodeJS.ErrnoException).code !== 'ERR_WORKER_OUT_OF_MEMORY') throw error
        const message = `Searching one record needs more than ${HEAP_MIB_MAX} MiB. Use samsa consume --filter.`
        throw new ProblemError('invalid', message)
      }
    })
  }

  async close(): Promise<void> {
    this.#isClosed = true
    await Promise.all([...this.#threads].map((thread) => this.#endThread(thread)))
  }

  async #runIn(
    { worker, input }: Thread,
    task: SearchTask,
    authorize: AuthorizeSchema,
    signal: AbortSignal,
  ): Promise<SearchResult> {
    const { promise, resolve, reject } = Promise.withResolvers<SearchResult>()
    const send = (request: WorkerRequest): void => worker.postMessage(request)
    const onMessage = (response: WorkerResponse): void => {
      if (response.kind === 'result') return resolve(response.result)
      const { name } = response
      authorize(name).then(
        (failure) => send({ kind: 'authorized', name, ...(failure && { failure }) }),
        reject,
      )
    }
    const onExit = (): void => reject(createStoppedError())
    const readBusyMs = (): number => worker.performance.eventLoopUtilization().active
    const startMs = readBusyMs()
    const watch = (): void => {
      if (signal.aborted) reject(createStoppedError())
      else if (readBusyMs() - startMs > BUSY_MS_MAX) reject(createTooSlowError())
      else timer = this.#clock.setTimer(WATCH_MS, watch)
    }
    let timer = this.#clock.setTimer(WATCH_MS, watch)
    worker.on('message', onMessage).on('error', reject).on('exit', onExit)
    try {
      send({ kind: 'task', task: copyInto(input, task) })
      return await promise
    } finally {
      timer.cancel()
      worker.off('message', onMessage).off('error', reject).off('exit', onExit)
    }
  }

  #startThread(): Thread {
    const resourceLimits = { maxOldGenerationSizeMb: HEAP_MIB_MAX }
    const worker = new Worker(findEntry(), { resourceLimits })
    const thread = { worker, input: new SharedArrayBuffer(INPUT_BYTES) }
    worker.on('error', () => void this.#endThread(thread))
    this.#threads.add(thread)
    return thread
  }

  async #endThread(thread: Thread): Promise<void> {
    thread.idleTimer?.cancel()
    this.#threads.delete(thread)
    this.#idle = this.#idle.filter((each) => each !== thread)
    await thread.worker.terminate()
  }
}

/** Returns the task with its batches in shared memory, which posting it does not copy. */
function copyInto(input: SharedArrayBuffer, task: SearchTask): SearchTask {
  const sizeBytes = task.partitions.reduce((sum, { bytes }) => sum + bytes.length, 0)
  const buffer = sizeBytes <= input.byteLength ? input : new SharedArrayBuffer(sizeBytes)
  let position = 0
  const partitions = task.partitions.map((fetched) => {
    const bytes = new Uint8Array(buffer, position, fetched.bytes.length)
    copyBytes(fetched.bytes, bytes, 0)
    position += bytes.length
    return { ...fetched, bytes }
  })
  return { ...task, partitions }
}

function createStoppedError(): ProblemError {
  return new ProblemError('unavailable', 'The search was stopped.')
}

function createTooSlowError(): ProblemError {
  const message = `Searching one record takes more than ${BUSY_MS_MAX / 1000} s. Simplify the search's regular expression, or apply it to one field.`
  return new ProblemError('invalid', message, 'filter')
}
