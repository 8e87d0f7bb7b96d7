import type { Logger } from '@samsa/base'
import type { RunningNode } from '@samsa/broker'
import { describeFastPaths } from '@samsa/broker/server'

/** Logs one line that says which of the optional, faster implementations the nodes of this process use. */
export function logFastPaths(logger: Logger, { networkThreadsMax }: RunningNode): void {
  if (!logger.isEnabled('info')) return
  logger.log('info', 'fast paths', { ...describeFastPaths(), networkThreads: networkThreadsMax })
}
