/** The entry point of `samsa.cjs`, which loads the one script that contains the command. */
import type { Script } from '../frame/command.ts'
import { scriptFor } from './script-for.ts'

/** The bundler does not follow these imports, but points them to the built scripts. */
const scripts: Readonly<Record<Script, () => Promise<{ runCommandLine(): void }>>> = {
  client: () => import('./client.ts'),
  node: () => import('./node.ts'),
  operator: () => import('./operator.ts'),
  bridge: () => import('./bridge.ts'),
  balancer: () => import('./balancer.ts'),
  connect: () => import('./connect.ts'),
  exporter: () => import('./exporter.ts'),
}

void scripts[scriptFor(process.argv.slice(2))]().then((script) => script.runCommandLine())
