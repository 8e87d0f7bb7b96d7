import { type MessagePort, parentPort, workerData } from 'node:worker_threads'
import {
  assert,
  BrokerError,
  entryLogger,
  type LogFields,
  type Logger,
  type LogLevel,
} from '@samsa/base'
import type { NodeNews, NodeOrder, NodeThreadData, ToldError } from './node-thread-messages.ts'
import { startRealNode } from './real-node.ts'

type Tell = (news: NodeNews) => void

/** A logger that sends entries to the parent thread. Errors in fields are replaced by their messages. */
function threadLogger(tell: Tell, level: LogLevel): Logger {
  return entryLogger(level, ({ fields, ...entry }) => {
    const entries = Object.entries(fields).map(([key, value]) => [
      key,
      value instanceof Error ? value.message : value,
    ])
    tell({ kind: 'log', ...entry, fields: Object.fromEntries(entries) as LogFields })
  })
}

function told(error: unknown): ToldError {
  const { code, message, name, stack } = error as NodeJS.ErrnoException
  return { code, message, name, stack, isExpected: error instanceof BrokerError }
}

/** Entry point of a thread that runs one of several nodes in a process. */
export function runNodeThread(): void {
  const port = parentPort
  assert(port !== null, 'runNodeThread must be called in a worker thread')
  const tell: Tell = (news) => port.postMessage(news)
  run(port, tell, workerData as NodeThreadData).then(
    () => {
      tell({ kind: 'ended' })
      port.close()
    },
    (error: unknown) => {
      tell({ kind: 'refused', error: told(error) })
      port.close()
    },
  )
}

async function run(
  port: MessagePort,
  tell: Tell,
  { config, logLevel, mayLackHttp }: NodeThreadData,
): Promise<void> {
  /** Resolves with the command to stop cleanly or to abandon the node. */
  const ending = Promise.withResolvers<Exclude<NodeOrder, 'leave'>>()
  const starting = new AbortController()
  const leaving = Promise.withResolvers<void>()
  port.on('message', (order: NodeOrder) => {
    if (order === 'leave') return leaving.resolve()
    starting.abort()
    ending.resolve(order)
  })
  const logger = threadLogger(tell, logLevel)
  const node = await startRealNode({ config, logger, mayLackHttp, signal: starting.signal })
  const { addresses, clusterId, httpAddress, logDirs, nodeId } = node
  tell({ kind: 'serving', node: { addresses, clusterId, httpAddress, logDirs, nodeId } })
  void node.failed.then((error) => tell({ kind: 'failed', error: told(error) }))
  void leaving.promise.then(() => node.leave()).then(() => tell({ kind: 'left' }))
  if ((await ending.promise) === 'stop') await node.stop()
  else await node.abandon()
}
