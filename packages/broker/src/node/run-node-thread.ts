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

/** Lines go where those of the process go; what cannot be sent there as it is, as text. */
function threadLogger(tell: Tell, level: LogLevel): Logger {
  return entryLogger(level, ({ fields, ...entry }) => {
    const told = Object.entries(fields).map(([key, value]) => [
      key,
      value instanceof Error ? value.message : value,
    ])
    tell({ kind: 'log', ...entry, fields: Object.fromEntries(told) as LogFields })
  })
}

function told(error: unknown): ToldError {
  const { code, message, name, stack } = error as NodeJS.ErrnoException
  return { code, message, name, stack, isExpected: error instanceof BrokerError }
}

/** The program of a thread that runs one node of several in a process. */
export function runNodeThread(): void {
  const port = parentPort
  assert(port !== null, 'a node of several runs in a thread of its own')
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
  /** To be closed, at once or cleanly. */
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
