/** The entry point of `connectors.cjs`: the built-in plug-ins and their drivers, which only plug-in threads load. */
import { corePlugins } from '@samsa/connect/plugins'
import { runPluginThread } from '@samsa/connect/thread'
import { builtInConnectors, systemTestConnectors } from '@samsa/connectors'
import { mirrorConnectors } from '@samsa/mirror'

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
