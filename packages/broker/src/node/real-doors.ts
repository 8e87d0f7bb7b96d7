import { existsSync } from 'node:fs'
import { availableParallelism } from 'node:os'
import { type Logger, LogThrottle } from '@samsa/base'
import { createNodeDoors, type NodeDoors } from '@samsa/base/node'
import { loadSystemCalls } from './accelerators.ts'

/** Limit on compute threads. One event loop cannot keep more of them busy. */
const COMPUTE_WORKERS_MAX = 4

const REJECTION_LOG_INTERVAL_MS = 10_000

export interface RealDoorsOptions {
  /** Limit on accepted connections that are open at once. */
  readonly acceptedMax?: number
}

/** Creates the I/O interfaces (`Doors`) for a real node. CPU-heavy work runs in worker threads on the spare cores. */
export function createRealDoors(logger: Logger, options: RealDoorsOptions = {}): NodeDoors {
  const { acceptedMax = Infinity } = options
  return createNodeDoors({
    loadSystemCalls,
    net: { acceptedMax, onRejected: createRejectionLogger(logger, acceptedMax) },
    compute: {
      workerUrl: computeWorkerUrl(),
      hasFreeCores: availableParallelism() > 1,
      workers: Math.max(1, Math.min(availableParallelism() - 1, COMPUTE_WORKERS_MAX)),
      onThreadDeath: ({ message }) =>
        logger.log('warn', 'compute thread exited unexpectedly', { error: message }),
    },
  })
}

function createRejectionLogger(logger: Logger, acceptedMax: number): () => void {
  const throttle = new LogThrottle(
    { monotonicMs: () => performance.now() },
    REJECTION_LOG_INTERVAL_MS,
  )
  return () => {
    if (!throttle.take()) return
    logger.log('warn', 'rejecting connections: too many open files; raise the limit (ulimit -n)', {
      acceptedMax,
    })
  }
}

/**
 * The worker's entry point is next to this file, both in the sources and in the bundle. If a custom bundle omits
 * it, all work runs on the main thread.
 */
function computeWorkerUrl(): URL | undefined {
  return [
    new URL('./compute-worker.ts', import.meta.url),
    new URL('./compute-worker.cjs', import.meta.url),
  ].find((url) => existsSync(url))
}
