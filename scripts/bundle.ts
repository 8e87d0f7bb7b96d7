/**
 * `pnpm bundle`: builds each binary into one file, plus one file per kind of worker thread. The bundles need only
 * Node.js and the optional native packages.
 *
 * Each bundle comes with a source map. `NAME.inputs` lists the source files, so that the launcher can detect a
 * stale bundle. Files are written atomically, so concurrent runs are safe.
 */
import { mkdirSync, renameSync, statSync, utimesSync, writeFileSync } from 'node:fs'
import { basename, dirname, join } from 'node:path'
import { fileURLToPath } from 'node:url'
import { build, type OutputFile } from 'esbuild'
import { scriptOptions } from './bundle/options.ts'

interface Binary {
  readonly entry: string
  readonly bundle: string
  /** Additional entry points by output name: the worker threads, and the operator for the container image. */
  readonly companions: Readonly<Record<string, string>>
}

const binaries: readonly Binary[] = [
  {
    entry: 'packages/cli/src/main.ts',
    bundle: 'packages/cli/dist/samsa.cjs',
    companions: {
      'compute-worker': 'packages/broker/src/node/compute-worker.ts',
      'network-worker': 'packages/broker/src/node/network-worker.ts',
      'node-worker': 'packages/broker/src/node/node-worker.ts',
      operator: 'packages/cli/src/operator-main.ts',
    },
  },
]

/** Files other than sources that affect the bundle: dependency versions and build settings. */
const settings = ['pnpm-lock.yaml', 'scripts/bundle.ts', 'scripts/bundle/options.ts']

const root = fileURLToPath(new URL('..', import.meta.url))

/** Writes a file atomically and sets its mtime. Callers pass the time at which the bundle's sources were read. */
function writeAtomically(path: string, contents: string | Uint8Array, modified: Date): void {
  const temporaryPath = join(dirname(path), `.${basename(path)}.${process.pid}`)
  writeFileSync(temporaryPath, contents)
  utimesSync(temporaryPath, modified, modified)
  renameSync(temporaryPath, path)
}

function formatInputList(sources: readonly string[]): string {
  const ours = sources.filter((path) => !path.includes('node_modules/'))
  const manifests = new Set(
    ours
      .flatMap((path) => /^packages\/[^/]+\//.exec(path)?.[0] ?? [])
      .map((directory) => `${directory}package.json`),
  )
  return [...settings, ...manifests, ...ours].join('\n')
}

async function bundleOne({ entry, bundle, companions }: Binary): Promise<void> {
  const started = new Date()
  const out = join(root, bundle)
  const name = basename(bundle, '.cjs')
  const { outputFiles, metafile } = await build({
    ...scriptOptions,
    absWorkingDir: root,
    entryPoints: { ...companions, [name]: entry },
    outdir: dirname(bundle),
    write: false,
    metafile: true,
    target: 'node24',
    sourcemap: 'linked',
  })
  mkdirSync(dirname(out), { recursive: true })
  writeAtomically(
    out.replace(/\.cjs$/, '.inputs'),
    formatInputList(Object.keys(metafile.inputs)),
    started,
  )
  // Write the source maps first and the main bundle last, so that all files it needs exist once it does.
  const rank = ({ path }: OutputFile) => (path === out ? 2 : path.endsWith('.map') ? 0 : 1)
  for (const file of outputFiles.toSorted((one, other) => rank(one) - rank(other))) {
    writeAtomically(file.path, file.contents, started)
  }
  process.stdout.write(`${bundle}: ${Math.round(statSync(out).size / 1024)} KiB\n`)
}

try {
  for (const binary of binaries) await bundleOne(binary)
} catch (error) {
  // esbuild has already printed the errors of a failed build.
  if (!(error instanceof Error && 'errors' in error)) throw error
  process.exitCode = 1
}
