import { constants } from 'node:os'
import type { Logger } from '@samsa/base'
import { ExitCode } from './command.ts'
import { afterSignalRepeats, stopSignals } from './signals.ts'

/** A warning is logged if shutdown takes longer than this. */
const STOP_MS_MAX = 10_000
/**
 * Once the nodes have stopped, the process is forced to exit after this delay, even if timers or sockets are still
 * open.
 */
const EXIT_MS_MAX = 2000

/** A running node, cluster, operator or service. */
export interface RunningService {
  /** Resolves with the error if the node, cluster or operator fails and cannot continue. */
  readonly failed: Promise<Error>
  stop(): Promise<void>
}

export interface RunUntilStoppedOptions<Nodes extends RunningService> {
  readonly logger: Logger
  /** The name for what is being run, in log messages. Defaults to `node`. */
  readonly subject?: string
  /** Whether only a second SIGINT forces the exit. Scripts for a JVM may repeat SIGTERM until the process is gone. */
  readonly ignoresRepeatedSigterm?: boolean | undefined
  /**
   * Starts the node, cluster or operator. Must reject when `signal` is aborted, because a node may wait a long time
   * for the rest of its cluster.
   */
  readonly start: (signal: AbortSignal) => Promise<Nodes>
  onReady(nodes: Nodes): Promise<void>
  /** Callback that stops what `onReady` started. It runs before the nodes stop, even if `onReady` failed. */
  beforeStop?(): Promise<void> | undefined
  /** Callback that runs after any shutdown, clean or not. */
  onEnded?(): Promise<void> | undefined
  /** Callback that runs only after a clean shutdown. */
  onStopped?(): void
}

/**
 * Runs a node, cluster or operator until it fails or a stop signal arrives, and resolves with the exit code. The
 * first signal stops it cleanly; a second one exits immediately.
 */
export async function runUntilStopped<Nodes extends RunningService>(
  options: RunUntilStoppedOptions<Nodes>,
): Promise<number> {
  const { logger, subject = 'node', ignoresRepeatedSigterm = false } = options
  // Keep serving if the reader of stdout closes the pipe (`| head`).
  process.stdout.on('error', () => {})
  const signal = nextSignal(ignoresRepeatedSigterm)
  const nodes = await startUnlessSignalled(signal, options)
  if (nodes === undefined) {
    logger.log('info', 'stopped before becoming ready')
    return ExitCode.done
  }
  const stop = async (): Promise<void> => {
    await options.beforeStop?.()
    await nodes.stop()
  }
  try {
    await options.onReady(nodes)
  } catch (error) {
    await stop()
    throw error
  }
  const ended = await Promise.race([signal, nodes.failed])
  if (ended instanceof Error) {
    logger.log('fatal', `${subject} failed; stopping`, { error: ended.message })
  } else {
    logger.log('info', 'stopping', { signal: ended })
  }
  await stopWithWarning(stop, logger, ignoresRepeatedSigterm ? 'SIGINT' : 'another signal')
  logger.log('info', 'stopped')
  await options.onEnded?.()
  if (ended instanceof Error) return ExitCode.failed
  options.onStopped?.()
  return ExitCode.done
}

/** Starts the node, cluster or operator. Returns undefined if a stop signal arrives before it has started. */
async function startUnlessSignalled<Nodes extends RunningService>(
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

/**
 * Stops the node, cluster or operator, and warns if that is slow. Then forces an exit, in case a tool loaded
 * through `NODE_OPTIONS` keeps the process alive.
 */
async function stopWithWarning(
  stop: () => Promise<void>,
  logger: Logger,
  forcingSignal: string,
): Promise<void> {
  const warn = (): void => {
    const open = process.getActiveResourcesInfo().join(', ')
    logger.log('warn', `still stopping; send ${forcingSignal} to exit immediately`, { open })
  }
  const timer = setTimeout(warn, STOP_MS_MAX)
  await stop()
  clearTimeout(timer)
  setTimeout(() => process.exit(), EXIT_MS_MAX).unref()
}

/** Resolves with the first stop signal. A second signal exits the process immediately, like a crash. */
function nextSignal(ignoresRepeatedSigterm: boolean): Promise<NodeJS.Signals> {
  return new Promise((resolve) => {
    let isStopping = false
    const onSignal = (signal: NodeJS.Signals): void => {
      // A repeated SIGHUP does not force an exit: a closing terminal sends two, one from the kernel and one from
      // the shell.
      const isIgnored = signal === 'SIGHUP' || (signal === 'SIGTERM' && ignoresRepeatedSigterm)
      if (isStopping && !isIgnored) process.exit(128 + constants.signals[signal])
      afterSignalRepeats(() => (isStopping = true))
      resolve(signal)
    }
    for (const signal of stopSignals()) process.on(signal, onSignal)
  })
}
