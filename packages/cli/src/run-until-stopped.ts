import { constants } from 'node:os'
import type { Logger } from '@samsa/base'
import { ExitCode } from './frame/command.ts'
import { stopSignals } from './signals.ts'

/** A stop that takes longer is told of. */
const STOP_MS_MAX = 10_000
/** For whatever else the process has open once its nodes have stopped. */
const REST_MS_MAX = 2000

/** One node, or several that are a cluster. */
export interface Running {
  /** Resolves with the reason when it can serve no longer. */
  readonly failed: Promise<Error>
  stop(): Promise<void>
}

export interface RunUntilStoppedOptions<Nodes extends Running> {
  readonly logger: Logger
  /** What runs, as the log calls it; `node` where absent. */
  readonly subject?: string
  /** Rejects when the signal is aborted: a node may wait long for the others of its cluster. */
  readonly start: (signal: AbortSignal) => Promise<Nodes>
  onReady(nodes: Nodes): Promise<void>
  /** Told after a stop, clean or not. */
  onEnded?(): Promise<void>
  /** Told after a clean stop. */
  onStopped?(): void
}

/**
 * Runs until one of `stopSignals` (a clean stop; a second signal exits at once),
 * or until it fails. Resolves with the exit code.
 */
export async function runUntilStopped<Nodes extends Running>(
  options: RunUntilStoppedOptions<Nodes>,
): Promise<number> {
  const { logger, subject = 'node' } = options
  // Whoever read what it says may go (`| head`): it serves on.
  process.stdout.on('error', () => {})
  const signal = nextSignal()
  const nodes = await startedUnless(signal, options)
  if (nodes === undefined) {
    logger.log('info', 'stopped before it was ready')
    return ExitCode.done
  }
  try {
    await options.onReady(nodes)
  } catch (error) {
    await nodes.stop()
    throw error
  }
  const ended = await Promise.race([signal, nodes.failed])
  if (ended instanceof Error) {
    logger.log('fatal', `the ${subject} has failed and stops`, { error: ended.message })
  } else {
    logger.log('info', 'stopping', { signal: ended })
  }
  await stopAloud(nodes, logger)
  logger.log('info', 'stopped')
  await options.onEnded?.()
  if (ended instanceof Error) return ExitCode.failed
  options.onStopped?.()
  return ExitCode.done
}

/** Undefined where the signal came first. */
async function startedUnless<Nodes extends Running>(
  signal: Promise<NodeJS.Signals>,
  { start }: RunUntilStoppedOptions<Nodes>,
): Promise<Nodes | undefined> {
  const aborting = new AbortController()
  void signal.then(() => aborting.abort())
  try {
    return await start(aborting.signal)
  } catch (error) {
    if (aborting.signal.aborted) return undefined
    throw error
  }
}

/** Afterwards nothing holds the process for long, be it a tool that `NODE_OPTIONS` has brought in. */
async function stopAloud(nodes: Running, logger: Logger): Promise<void> {
  const tell = (): void => {
    const open = process.getActiveResourcesInfo().join(', ')
    logger.log('warn', 'still stopping; another signal ends the process at once', { open })
  }
  const timer = setTimeout(tell, STOP_MS_MAX)
  await nodes.stop()
  clearTimeout(timer)
  setTimeout(() => process.exit(), REST_MS_MAX).unref()
}

/** The first signal as a value; from then on the next one ends the process at once, as a crash would. */
function nextSignal(): Promise<NodeJS.Signals> {
  return new Promise((resolve) => {
    let isStopping = false
    const onSignal = (signal: NodeJS.Signals): void => {
      // A closing terminal sends SIGHUP twice, once from the kernel and once from the shell.
      if (isStopping && signal !== 'SIGHUP') process.exit(128 + constants.signals[signal])
      isStopping = true
      resolve(signal)
    }
    for (const signal of stopSignals()) process.on(signal, onSignal)
  })
}
