import { execFileSync } from 'node:child_process'
import { existsSync } from 'node:fs'
import { fileURLToPath } from 'node:url'

const launcher = fileURLToPath(new URL('../../packages/cli/bin/start.mjs', import.meta.url))

/**
 * Brings the CLI's bundle up to date before tests start real processes. Otherwise each of the first processes would
 * build it, all at once and within their start timeouts.
 */
export function setup(): void {
  // The tests of the test command run this configuration in a tree without packages.
  if (!existsSync(launcher)) return
  execFileSync(process.execPath, [launcher, '--version'], {
    stdio: ['ignore', 'ignore', 'inherit'],
  })
}
