import type { Logger } from '@samsa/base'
import { describeFastPaths } from '@samsa/broker/server'

/** Logs one line that says which of the optional, faster implementations the nodes of this process use. */
export function logFastPaths(logger: Logger): void {
  if (logger.isEnabled('info')) logger.log('info', 'fast paths', describeFastPaths())
}
