import type { RunningNode } from '@samsa/broker'
import { type RealNodeOptions, startRealNode } from '@samsa/broker/server'
import { bootstrapText } from './client-listener.ts'
import { logFastPaths } from './log-fast-paths.ts'
import { probeApiVersions } from './probe-api-versions.ts'
import type { ReadyFile } from './ready-file.ts'
import { runUntilStopped } from '../frame/run-until-stopped.ts'
import type { DevServices } from '../services/dev-services.ts'
import { explainStartFailure } from './start-failure.ts'

export interface RunNodeOptions extends Omit<RealNodeOptions, 'signal'> {
  /** The ready file, which is written once the node serves clients and deleted when it has stopped. */
  readonly readyFile: ReadyFile | undefined
  /** The value of `--port`, if the command has that option. Used for the advice when the port is in use. */
  readonly portOption?: number
  /** Extra setup to run before the node counts as ready. */
  readonly prepare?: (node: RunningNode) => Promise<void> | undefined
  /** Services to start once the node serves clients, and to stop before it. */
  readonly services?: DevServices | undefined
  /** Callback that runs when the node is ready: it serves clients, and has passed `probeApiVersions`. */
  readonly onReady: (node: RunningNode, startupMs: number) => void
  /** Callback that runs after the node has shut down cleanly. */
  readonly onStopped?: () => void
  readonly ignoresRepeatedSigterm?: boolean | undefined
}

/** Runs one node in this thread until it is stopped. */
export function runNode(options: RunNodeOptions): Promise<number> {
  const { onReady, onStopped, portOption, prepare, readyFile, services, ...others } = options
  const { ignoresRepeatedSigterm, ...nodeOptions } = others
  const { config, logger } = nodeOptions
  return runUntilStopped({
    logger,
    ignoresRepeatedSigterm,
    async start(signal) {
      try {
        return await startRealNode({ ...nodeOptions, signal })
      } catch (error) {
        throw explainStartFailure(error, config, portOption)
      }
    },
    async onReady(node) {
      logFastPaths(logger, node)
      await probeApiVersions(node, config)
      await prepare?.(node)
      await services?.start(bootstrapText(node, config))
      const startupMs = Math.round(performance.now())
      await readyFile?.write(node, config, startupMs, { services: services?.urls })
      onReady(node, startupMs)
    },
    beforeStop: () => services?.stop(),
    onEnded: () => readyFile?.remove(),
    ...(onStopped && { onStopped }),
  })
}
