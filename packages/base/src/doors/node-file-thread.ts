import { performance } from 'node:perf_hooks'
import { Worker } from 'node:worker_threads'

import type { BatchResults, FileCall } from './node-file-calls.ts'
import { clearInterval, setImmediate, setInterval } from './node-timers.ts'

/** A burst is this many calls within `BURST_MS` that each found `BURST_DEPTH` others in flight. */
const BURST_CALLS = 1000
const BURST_MS = 1000
const BURST_DEPTH = 8
/** A full batch is posted at once, so that the thread works while the main thread prepares the next one. */
const BATCH_CALLS_MAX = 16
/** Calls do not queue up behind a batch that has been running for this long. */
const STALLED_MS = 50
/** After a slow batch, the thread pool takes the calls for this multiple of its duration. */
const PAUSE_FACTOR = 10
const PAUSE_MS_MAX = 10_000
/** The thread exits after a whole interval without a full batch, which frees its memory. */
const IDLE_CHECK_MS = 5000
const YOUNG_GENERATION_MB_MAX = 2

export type CallDone = (error: NodeJS.ErrnoException | null, value: never) => void

interface Batch {
  readonly callbacks: readonly CallDone[]
  readonly postedMs: number
}

/**
 * Runs a log directory's short calls in batches on a thread of their own, while thousands of partitions are opened or
 * closed. Waking a thread of the pool costs several times as much as such a call (docs/adr/0059-opening-and-closing.md).
 *
 * | state | entered when | calls run on |
 * | --- | --- | --- |
 * | `idle` | at first, and when the thread has exited | the pool |
 * | `starting` | a burst is detected | the pool |
 * | `running` | the thread is ready | the thread; but the pool while the disk is slow, because it waits in parallel |
 * | `stopping` | the burst is over | the pool |
 * | `ended` | `end` is called, or the thread has failed | the pool |
 */
export class FileThread {
  readonly #workerUrl: URL
  readonly #onFailure: (error: Error) => void
  #state: 'idle' | 'starting' | 'running' | 'stopping' | 'ended' = 'idle'
  #worker: Worker | undefined
  #calls: FileCall[] = []
  #callbacks: CallDone[] = []
  /** The batches whose results have not arrived, oldest first. */
  readonly #posted: Batch[] = []
  #isPostDue = false
  #isIdle = false
  #pausedUntilMs = 0
  #burstStartMs: number = -Infinity
  #burstCalls = 0

  /** The worker module must call `runDiskThread`. */
  constructor(workerUrl: URL, onFailure: (error: Error) => void) {
    this.#workerUrl = workerUrl
    this.#onFailure = onFailure
  }

  /** Whether the next call may be submitted. `poolCalls` of the directory's calls are in the thread pool or wait for it. */
  accepts(poolCalls: number): boolean {
    if (this.#state === 'idle' && poolCalls >= BURST_DEPTH) this.#countBurstCall()
    if (this.#state !== 'running') return false
    const nowMs = performance.now()
    return nowMs >= this.#pausedUntilMs && nowMs - (this.#posted[0]?.postedMs ?? nowMs) < STALLED_MS
  }

  submit(call: FileCall, done: CallDone): void {
    this.#calls.push(call)
    this.#callbacks.push(done)
    if (this.#calls.length === BATCH_CALLS_MAX) {
      this.#isIdle = false
      this.#post()
    } else if (!this.#isPostDue) {
      this.#isPostDue = true
      setImmediate(this.#postDue)
    }
  }

  /** Makes the thread exit for good, after the calls that were submitted. */
  end(): void {
    this.#stop()
    this.#state = 'ended'
  }

  #countBurstCall(): void {
    const nowMs = performance.now()
    if (nowMs - this.#burstStartMs > BURST_MS) {
      this.#burstStartMs = nowMs
      this.#burstCalls = 0
    }
    if (++this.#burstCalls < BURST_CALLS) return
    try {
      this.#start()
    } catch (error) {
      this.#fail(error as Error)
    }
  }

  #start(): void {
    const worker = new Worker(this.#workerUrl, {
      name: 'files',
      // The files that the thread opens belong to the node, and must stay open when the thread exits.
      trackUnmanagedFds: false,
      resourceLimits: { maxYoungGenerationSizeMb: YOUNG_GENERATION_MB_MAX },
    })
    this.#worker = worker
    this.#state = 'starting'
    this.#isIdle = false
    const timer = setInterval(() => {
      if (this.#isIdle) this.#stop()
      this.#isIdle = true
    }, IDLE_CHECK_MS).unref()
    let failure: Error | undefined
    worker.on('message', (results: BatchResults | null) => {
      if (results !== null) this.#complete(results)
      else if (this.#state === 'starting') this.#state = 'running'
    })
    worker.on('error', (error: Error) => void (failure = error))
    worker.once('exit', () => {
      clearInterval(timer)
      const isExpected = this.#state === 'stopping' || this.#state === 'ended'
      if (!isExpected || this.#posted.length > 0)
        this.#fail(failure ?? new Error('the thread exited'))
      else if (this.#state === 'stopping') this.#state = 'idle'
    })
    worker.unref()
  }

  #stop(): void {
    if (this.#state !== 'starting' && this.#state !== 'running') return
    this.#post()
    this.#worker!.postMessage(null)
    this.#state = 'stopping'
  }

  readonly #postDue = (): void => {
    this.#isPostDue = false
    this.#post()
  }

  #post(): void {
    if (this.#calls.length === 0) return
    if (this.#posted.length === 0) this.#worker!.ref()
    this.#worker!.postMessage(this.#calls)
    this.#posted.push({ callbacks: this.#callbacks, postedMs: performance.now() })
    this.#calls = []
    this.#callbacks = []
  }

  #complete({ failures, slowCount, tookMs, values }: BatchResults): void {
    const { callbacks } = this.#posted.shift()!
    if (this.#posted.length === 0) this.#worker!.unref()
    // Waiting for a CPU delays one call of a batch, but a slow disk or a cold cache delays many.
    if (slowCount > 1 && slowCount >= callbacks.length / 4)
      this.#pausedUntilMs = performance.now() + Math.min(PAUSE_FACTOR * tookMs, PAUSE_MS_MAX)
    for (const [index, done] of callbacks.entries()) {
      const failure = failures.get(index)
      const error = failure === undefined ? null : Object.assign(new Error(), failure)
      done(error, values[index] as never)
    }
  }

  /** The unfinished calls fail instead of being repeated, because they may have taken effect. */
  #fail(error: Error): void {
    this.#state = 'ended'
    this.#calls = []
    const posted = this.#posted.splice(0).flatMap(({ callbacks }) => callbacks)
    const cause = new Error(`the file thread failed: ${error.message}`)
    for (const done of [...posted, ...this.#callbacks.splice(0)]) done(cause, undefined as never)
    this.#onFailure(error)
  }
}
