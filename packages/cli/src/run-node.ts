import type { Logger, LogLevel } from '@samsa/base'
import type { RunningNode, StaticConfig } from '@samsa/broker'
import { startRealNode } from '@samsa/broker/server'
import { askApiVersions } from './ask-api-versions.ts'
import type { ReadyFile } from './ready-file.ts'
import { runUntilStopped } from './run-until-stopped.ts'
import { startFailure } from './start-failure.ts'

export interface RunNodeOptions {
  readonly config: StaticConfig
  readonly logger: Logger
  readonly loggerLevels?: ReadonlyMap<string, LogLevel>
  /** Put in place once the node answers clients, and taken away when it has stopped. */
  readonly readyFile: ReadyFile | undefined
  /** The port of `--port`, where the command has it: what to change when it is in use. */
  readonly portOption?: number
  /** Where the port of `samsa.http.address` is taken the node warns, and does without. */
  readonly mayLackHttp?: boolean
  /** What is left to do before the node counts as ready. */
  readonly prepare?: (node: RunningNode) => Promise<void> | undefined
  /** Told once the node has answered its own ApiVersions. */
  onReady(node: RunningNode, startupMs: number): void
  /** Told after a clean stop. */
  readonly onStopped?: () => void
}

/** `runUntilStopped` for one node, in this thread. */
export function runNode(options: RunNodeOptions): Promise<number> {
  const {
    config,
    logger,
    loggerLevels,
    mayLackHttp = false,
    onStopped,
    portOption,
    readyFile,
  } = options
  return runUntilStopped({
    logger,
    async start(signal) {
      try {
        return await startRealNode({ config, logger, loggerLevels, mayLackHttp, signal })
      } catch (error) {
        throw startFailure(error, config, portOption)
      }
    },
    async onReady(node) {
      await askApiVersions(node, config)
      await options.prepare?.(node)
      const startupMs = Math.round(performance.now())
      await readyFile?.write(node, config, startupMs)
      options.onReady(node, startupMs)
    },
    async onEnded() {
      await readyFile?.remove()
    },
    ...(onStopped && { onStopped }),
  })
}
