import { spawnSync } from 'node:child_process'
import { mkdirSync, mkdtempSync, readdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { dirname, join, resolve } from 'node:path'
import { fileURLToPath } from 'node:url'
import { generatedFiles } from './generator/all.ts'
import { wasmFile } from './generator/wasm.ts'

/**
 * Regenerates packages/protocol/src/generated: codecs from the schemas, and modules from .wat files.
 * - `node scripts/generate.ts [DIRECTORY]` writes to another directory instead, for the freshness test.
 * - `node scripts/generate.ts --check` writes nothing; it lists stale files and exits 1 if there are any.
 */
const root = resolve(dirname(fileURLToPath(import.meta.url)), '..')
const committed = join(root, 'packages/protocol/src/generated')
const snappyBlock = join(root, 'packages/protocol/src/compression/snappy-block.wat')
const lz4Block = join(root, 'packages/protocol/src/compression/lz4-block.wat')
const crc32c = join(root, 'packages/protocol/src/checksum/crc32c.wat')
const [argument] = process.argv.slice(2)

if (argument === '--check') process.exitCode = await check()
else if (argument?.startsWith('-') === true) {
  process.stderr.write(`generate: unknown option ${argument}; the only option is --check\n`)
  process.exitCode = 2
} else {
  const target = resolve(argument ?? committed)
  process.stdout.write(`${await generate(target)} files in ${target}\n`)
}

/** Empties `target`, writes and formats all generated files, and returns their number. */
async function generate(target: string): Promise<number> {
  rmSync(target, { recursive: true, force: true })
  const files = new Map([
    ...generatedFiles(),
    await wasmFile(snappyBlock, 'snappyBlockModule'),
    await wasmFile(lz4Block, 'lz4BlockModule'),
    await wasmFile(crc32c, 'crc32cModule'),
  ])
  for (const [path, code] of files) {
    mkdirSync(dirname(join(target, path)), { recursive: true })
    writeFileSync(join(target, path), code)
  }
  const format = spawnSync(
    join(root, 'node_modules/.bin/oxfmt'),
    ['-c', join(root, '.oxfmtrc.json'), target],
    { cwd: target, encoding: 'utf8' },
  )
  if (format.status !== 0) {
    const output = `${format.stdout}${format.stderr}`
    throw new Error(`oxfmt could not format the generated code:\n${output}`)
  }
  return files.size
}

/** Compares freshly generated files with the committed ones; returns 1 if they differ. */
async function check(): Promise<number> {
  const directory = mkdtempSync(join(tmpdir(), 'samsa-generated-'))
  try {
    const fresh = join(directory, 'generated')
    await generate(fresh)
    const stale = differences(contents(fresh), contents(committed))
    for (const path of stale) process.stderr.write(`${path} is stale: run pnpm generate\n`)
    return stale.length === 0 ? 0 : 1
  } finally {
    rmSync(directory, { recursive: true, force: true })
  }
}

/** Reads all files below a directory into a map from relative path to text. */
function contents(directory: string): ReadonlyMap<string, string> {
  const entries = readdirSync(directory, { recursive: true, withFileTypes: true })
  return new Map(
    entries
      .filter((entry) => entry.isFile())
      .map((entry) => join(entry.parentPath, entry.name))
      .map((path) => [path.slice(directory.length + 1), readFileSync(path, 'utf8')]),
  )
}

function differences(
  fresh: ReadonlyMap<string, string>,
  stored: ReadonlyMap<string, string>,
): readonly string[] {
  const paths = new Set([...fresh.keys(), ...stored.keys()])
  return [...paths].filter((path) => fresh.get(path) !== stored.get(path)).sort()
}
