#!/usr/bin/env node
import { spawnSync } from 'node:child_process'
import { existsSync, readFileSync, statSync } from 'node:fs'
import { fileURLToPath } from 'node:url'
import { prepare } from './prepare.mjs'
import { runBundle } from './run-bundle.mjs'

const repository = fileURLToPath(new URL('../../../', import.meta.url))
const dist = fileURLToPath(new URL('../dist/', import.meta.url))
const cacheDirectory = fileURLToPath(
  new URL('../../../node_modules/.cache/samsa-code', import.meta.url),
)

/** Uses a file's ctime, because `mv`, `cp -p` and `tar` can give new contents an mtime in the past or the future. */
function changedMs(path) {
  return statSync(path, { throwIfNoEntry: false })?.ctimeMs ?? Infinity
}

/**
 * `samsa dev` needs the launcher, the node's script and those of the services in `--with`. Other commands come from
 * tests and benchmarks, which get all scripts at once, so that no later build falls into a timeout or a measurement.
 */
function listNeededScripts([command, ...args]) {
  if (command !== 'dev') return ['all']
  const services = args
    .map((arg, at) => (args[at - 1] === '--with' ? arg : /^--with=(.*)/s.exec(arg)?.[1]))
    .flatMap((list) => list?.match(/[a-z-]+/g) ?? [])
  return ['samsa', 'node', ...services]
}

/** Whether a script has been built, and none of its source files has changed or been deleted since. */
function isFresh(script) {
  const list = `${dist}${script}.inputs`
  const builtMs = statSync(list, { throwIfNoEntry: false })?.mtimeMs
  if (builtMs === undefined) return false
  const inputs = readFileSync(list, 'utf8').split('\n')
  return inputs.every((input) => changedMs(repository + input) <= builtMs)
}

function build(scripts) {
  if (!existsSync(`${repository}node_modules/esbuild`)) {
    console.error(
      `Samsa's dependencies are not installed. Run "npx -y pnpm@12 start", which installs them.`,
    )
    process.exit(1)
  }
  const duration = scripts.includes('all') ? '10 to 20 seconds' : 'a few seconds'
  console.error(
    `Building Samsa, which takes ${duration}. Later starts skip this until a source file changes.`,
  )
  const args = [`${repository}scripts/bundle.ts`, ...scripts]
  const { status } = spawnSync(process.execPath, args, { stdio: ['ignore', 'ignore', 2] })
  if (status !== 0) process.exit(1)
}

/**
 * Run the JavaScript bundle rather than the TypeScript sources: it starts in a third of the time and uses half the
 * memory.
 */
prepare()
const stale = listNeededScripts(process.argv.slice(2)).filter((script) => !isFresh(script))
if (stale.length > 0) build(stale)
runBundle(`${dist}samsa.cjs`, [cacheDirectory])
