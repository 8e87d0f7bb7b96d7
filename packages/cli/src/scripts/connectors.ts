/** The entry point of `connectors.cjs`: the built-in plug-ins and their drivers, for plug-in threads and `samsa mirror`. */
import { corePlugins } from '@samsa/connect/plugins'
import { runPluginThread } from '@samsa/connect/thread'
import { builtInConnectors, systemTestConnectors } from '@samsa/connectors'
import { mirrorConnectors } from '@samsa/mirror'

export * as mirrorRuntime from '../mirror/runtime.ts'

export function runThread(importModule: (url: string) => Promise<unknown>): void {
  runPluginThread((worker) => {
    const hasTestConnectors =
      worker['samsa.test.connectors.enable']?.trim().toLowerCase() === 'true'
    return [
      ...builtInConnectors,
      ...mirrorConnectors,
      ...corePlugins,
      ...(hasTestConnectors ? systemTestConnectors : []),
    ]
  }, importModule)
}
