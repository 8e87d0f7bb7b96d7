#!/usr/bin/env node
import { spawnSync } from 'node:child_process'
import { readFileSync, statSync } from 'node:fs'
import { fileURLToPath } from 'node:url'
import { prepare } from './prepare.mjs'
import { runBundle } from './run-bundle.mjs'

const repository = fileURLToPath(new URL('../../../', import.meta.url))
const bundle = fileURLToPath(new URL('../dist/samsa.cjs', import.meta.url))
const cacheDirectory = fileURLToPath(
  new URL('../../../node_modules/.cache/samsa-code', import.meta.url),
)

function modifiedMs(path) {
  return statSync(path, { throwIfNoEntry: false })?.mtimeMs
}

/**
 * Whether the CLI's JavaScript bundle exists, and no source file has changed or been deleted since it was built.
 * Takes 2 ms.
 */
function isFresh() {
  const bundledMs = modifiedMs(bundle)
  if (bundledMs === undefined) return false
  const inputs = readFileSync(bundle.replace(/\.cjs$/, '.inputs'), 'utf8').split('\n')
  return inputs.every((input) => (modifiedMs(repository + input) ?? Infinity) <= bundledMs)
}

function rebuildBundle() {
  const script = `${repository}scripts/bundle.ts`
  const { status } = spawnSync(process.execPath, [script], { stdio: ['ignore', 'ignore', 2] })
  if (status !== 0) process.exit(1)
}

/**
 * Run the JavaScript bundle rather than the TypeScript sources: it starts in a third of the time and uses half the
 * memory.
 */
prepare()
if (!isFresh()) rebuildBundle()
runBundle(bundle, [cacheDirectory])
