/**
 * `pnpm pack:wheel [--platform PLATFORM] [DIR]`: builds the Python wheel in DIR, by default the directory in which the
 * command was run. Prints the wheel's path. An install from git runs this script too, so it imports no workspace package.
 */
import { mkdirSync, writeFileSync } from 'node:fs'
import { join, resolve } from 'node:path'
import { fileURLToPath } from 'node:url'
import { parseArgs } from 'node:util'
import { buildTree } from './archive/build-tree.ts'
import { currentPlatform, parsePlatform, PLATFORMS } from './archive/platforms.ts'
import { buildWheel } from './wheel/build-wheel.ts'

const USAGE = `usage: pnpm pack:wheel [--platform ${PLATFORMS.join('|')}] [DIR]`

async function main(): Promise<string> {
  const { values, positionals } = parseArgs({
    options: { platform: { type: 'string' }, help: { type: 'boolean', default: false } },
    allowPositionals: true,
  })
  if (values.help) return USAGE
  if (positionals.length > 1) throw new Error(USAGE)
  const platform =
    values.platform === undefined ? currentPlatform() : parsePlatform(values.platform)
  const directory = resolve(process.env['INIT_CWD'] ?? '.', positionals[0] ?? '.')
  mkdirSync(directory, { recursive: true })

  const root = fileURLToPath(new URL('..', import.meta.url))
  const { name, bytes } = buildWheel(root, platform, await buildTree(root, platform))
  const path = join(directory, name)
  writeFileSync(path, bytes)
  process.stderr.write(`${(bytes.length / 1e6).toFixed(1)} MB\n`)
  return path
}

try {
  process.stdout.write(`${await main()}\n`)
} catch (error) {
  process.stderr.write(`${(error as Error).message}\n`)
  process.exitCode = 1
}
