/** The entry point of `connectors.cjs`: the built-in plug-ins and their drivers, for plug-in threads and `samsa mirror`. */
import type { Plugin } from '@samsa/connect/api'
import { corePlugins, findPlugin } from '@samsa/connect/plugins'
import { runPluginThread } from '@samsa/connect/thread'
import { builtInConnectors, systemTestConnectors } from '@samsa/connectors'
import { mirrorConnectors } from '@samsa/mirror'

export * as mirrorRuntime from '../mirror/runtime.ts'

const plugins: readonly Plugin[] = [...builtInConnectors, ...mirrorConnectors, ...corePlugins]

export function hasBuiltInPlugin(kinds: readonly Plugin['kind'][], name: string): boolean {
  return findPlugin(plugins, kinds, name) !== undefined
}

export function runThread(importModule: (url: string) => Promise<unknown>): void {
  runPluginThread((worker) => {
    const hasTestConnectors =
      worker['samsa.test.connectors.enable']?.trim().toLowerCase() === 'true'
    return [...plugins, ...(hasTestConnectors ? systemTestConnectors : [])]
  }, importModule)
}
