import { Worker } from 'node:worker_threads'
import { BrokerError, type Clock, type Logger, logLevels } from '@samsa/base'
import { errorOfReply } from '@samsa/base/node'
import type { ServiceAddress } from '@samsa/service'
import { services } from '../services.table.ts'
import type { ServiceThreadData, ServiceThreadEvent } from './thread-messages.ts'
import { findWorkerEntry } from './worker-entry.ts'

export interface ServiceThreadOptions extends Omit<ServiceThreadData, 'logLevel'> {
  readonly clock: Clock
  readonly logger: Logger
}

/** A service that runs in a worker thread, so that it never stalls a node. It does not keep the process alive. */
export interface ServiceThread {
  readonly addresses: readonly ServiceAddress[]
  /** Resolves once the thread has ended. */
  stop(): Promise<void>
}

/**
 * The thread is terminated if the service has not stopped by then, as when it waits to leave a group on a broker
 * that was killed.
 */
const STOP_MS_DEFAULT = 2000

/** Rejects with a `BrokerError` if a setting is invalid, and then leaves no thread running. */
export async function startServiceThread(options: ServiceThreadOptions): Promise<ServiceThread> {
  const { clock, fallbacks, name, sources } = options
  const logger = options.logger.child({ service: name })
  const logLevel = logLevels.find((level) => logger.isEnabled(level)) ?? 'fatal'
  const workerData: ServiceThreadData = { name, sources, fallbacks, logLevel }
  const entry = findWorkerEntry(new URL('./service-worker.ts', import.meta.url))
  // The flags of the user's program, such as `--input-type` or a test runner's `--import`, are not for the service.
  const worker = new Worker(entry, { workerData, execArgv: [] })
  const listening = Promise.withResolvers<readonly ServiceAddress[]>()
  let failure: Error | undefined
  worker.on('error', (error) => (failure = error as Error))
  worker.on('message', (event: ServiceThreadEvent) => {
    if (event.kind === 'log') logger.log(event.level, event.message, event.fields)
    else if (event.kind === 'listening') listening.resolve(event.addresses)
    else {
      failure = errorOfReply(event.error)
      if (event.error.isExpected) Object.setPrototypeOf(failure, BrokerError.prototype)
    }
  })
  const ended = new Promise<void>((resolve) => worker.once('exit', () => resolve()))
  void ended.then(() => listening.reject(failure ?? new Error(`the ${name}'s thread exited`)))
  const addresses = await listening.promise
  void ended.then(() => failure && logger.log('error', `the ${name} failed`, { error: failure }))
  worker.unref()
  return {
    addresses,
    async stop() {
      worker.ref()
      worker.postMessage('stop')
      const { stopMsMax = STOP_MS_DEFAULT } = services[name].local
      const timer = clock.setTimer(stopMsMax, () => void worker.terminate())
      await ended
      timer.cancel()
    },
  }
}
