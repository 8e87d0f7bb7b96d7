import { once } from 'node:events'
import { type MessagePort, parentPort, workerData } from 'node:worker_threads'
import { assert, BrokerError, entryLogger, type Logger, NetError, SAMSA_VERSION } from '@samsa/base'
import { type RunningService, type ServiceDefinition, SettingsError } from '@samsa/service'
import { startService } from '@samsa/service/node'
import { importModule } from '../import-module.ts'
import { services } from '../services.table.ts'
import type { ServiceThreadData, ServiceThreadEvent } from './thread-messages.ts'

/** Runs the service that `workerData` names until the parent stops it or it fails, and then ends the thread. */
export function runServiceThread(): void {
  const port = parentPort
  assert(port !== null, 'runServiceThread must be called in a worker thread')
  // In a worker thread, `process.exit` ends only the thread.
  run(port).then(
    () => process.exit(0),
    (error: unknown) => {
      const { code, message, name, stack } = error as NodeJS.ErrnoException
      const isExpected = error instanceof BrokerError
      post(port, { kind: 'rejected', error: { code, message, name, stack, isExpected } })
      process.exit(1)
    },
  )
}

function post(port: MessagePort, event: ServiceThreadEvent): void {
  port.postMessage(event)
}

async function run(port: MessagePort): Promise<void> {
  const data = workerData as ServiceThreadData
  const exported = await importModule(services[data.name].local.module)
  const definition = exported[data.name] as ServiceDefinition
  const logger = entryLogger(data.logLevel, ({ fields, ...entry }) => {
    const plain = Object.entries(fields).map(
      ([key, value]) => [key, value instanceof Error ? value.message : value] as const,
    )
    post(port, { kind: 'log', ...entry, fields: Object.fromEntries(plain) })
  })
  const service = await startOnFreePorts(definition, data, logger)
  post(port, { kind: 'listening', addresses: service.addresses })
  const ended = await Promise.race([once(port, 'message'), service.failed])
  await service.stop()
  if (ended instanceof Error) throw ended
}

/** Starts the service, replacing each default port that is in use. A port that the user chose is never replaced. */
async function startOnFreePorts(
  definition: ServiceDefinition,
  data: ServiceThreadData,
  logger: Logger,
): Promise<RunningService> {
  const { sources, fallbacks } = data
  try {
    return await startService(definition, { sources, logger, version: SAMSA_VERSION })
  } catch (error) {
    if (!(error instanceof SettingsError) || error.source !== undefined) throw error
    const { [error.key]: fallback, ...others } = fallbacks
    if (!isFromNetwork(error) || fallback === undefined) throw error
    const defaults = { ...sources.defaults, [error.key]: fallback }
    const next = { ...data, sources: { ...sources, defaults }, fallbacks: others }
    return startOnFreePorts(definition, next, logger)
  }
}

/** A service that names the key of a busy port itself has its `SettingsError` wrapped in a second one. */
function isFromNetwork({ cause }: SettingsError): boolean {
  return cause instanceof SettingsError ? isFromNetwork(cause) : cause instanceof NetError
}
