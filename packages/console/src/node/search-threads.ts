import { on } from 'node:events'
import type { Worker } from 'node:worker_threads'
import { type Clock, copyBytes } from '@samsa/base'
import { TaskThreads } from '@samsa/service/node'
import { ProblemError } from '../api/frame/problem.ts'
import type { SchemaChecks } from '../api/records/schema-decoder.ts'
import type { SearchResult, SearchRunner, SearchTask } from '../api/records/search-task.ts'
import type { CheckResult, WorkerRequest, WorkerResponse } from './search-worker.ts'

const THREADS_MAX = 4
const HEAP_MIB_MAX = 512
/** A task returns much earlier, unless a single record takes this long. Waiting for the registry does not count. */
const BUSY_MS_MAX = 10_000
const WATCH_MS = 500
/** Holds the responses of most tasks. A new buffer for each would cost frequent full garbage collections. */
const INPUT_BYTES = 5 * 1024 * 1024

/** Runs search tasks in worker threads. */
export class SearchThreads implements SearchRunner {
  readonly #clock: Clock
  readonly #threads: TaskThreads
  readonly #inputs = new WeakMap<Worker, SharedArrayBuffer>()

  constructor(clock: Clock) {
    this.#clock = clock
    const tooLarge = `Searching one record needs more than ${HEAP_MIB_MAX} MiB. Use samsa consume --filter.`
    this.#threads = new TaskThreads({
      clock,
      source: new URL('./search-worker.ts', import.meta.url),
      threadsMax: THREADS_MAX,
      heapMibMax: HEAP_MIB_MAX,
      createOutOfMemoryError: () => new ProblemError('invalid', tooLarge),
      createStoppedError,
    })
  }

  run(task: SearchTask, checks: SchemaChecks, signal: AbortSignal): Promise<SearchResult> {
    return this.#threads.run(async (worker, stop) => {
      const send = (request: WorkerRequest): void => worker.postMessage(request)
      const readBusyMs = (): number => worker.performance.eventLoopUtilization().active
      const startMs = readBusyMs()
      const watch = (): void => {
        if (signal.aborted) stop.abort(createStoppedError())
        else if (readBusyMs() - startMs > BUSY_MS_MAX) stop.abort(createTooSlowError())
        else timer = this.#clock.setTimer(WATCH_MS, watch)
      }
      let timer = this.#clock.setTimer(WATCH_MS, watch)
      try {
        const input = this.#inputs.get(worker) ?? new SharedArrayBuffer(INPUT_BYTES)
        this.#inputs.set(worker, input)
        send({ kind: 'task', task: copyInto(input, task) })
        for await (const [message] of on(worker, 'message', { signal: stop.signal })) {
          const response = message as WorkerResponse
          if (response.kind === 'result') return response.result
          const checking: Promise<CheckResult> =
            response.kind === 'authorize'
              ? checks.authorize(response.lookup)
              : checks.classify(response.lookup)
          checking.then(
            (result) => send({ kind: 'checked', id: response.id, result }),
            (error: unknown) => stop.abort(error),
          )
        }
        throw createStoppedError()
      } finally {
        timer.cancel()
      }
    }, signal)
  }

  close(): Promise<void> {
    return this.#threads.close()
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
