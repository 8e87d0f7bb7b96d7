/**
 * `pnpm bundle`: every binary as one file, and one for each kind of its threads, that need only Node and
 * its native extras. Beside it lies a source map, and `NAME.inputs`: the files it was made from, by which the launcher knows that it is
 * stale. Files appear whole, so that two runs at once do no harm.
 */
import { mkdirSync, renameSync, statSync, utimesSync, writeFileSync } from 'node:fs'
import { basename, dirname, join } from 'node:path'
import { fileURLToPath } from 'node:url'
import { build, type OutputFile } from 'esbuild'
import { scriptOptions } from './bundle/options.ts'

interface Binary {
  readonly entry: string
  readonly bundle: string
  /** Programs that lie beside it, by their names there: those of its threads, and the container's operator. */
  readonly companions: Readonly<Record<string, string>>
}

const binaries: readonly Binary[] = [
  {
    entry: 'packages/cli/src/main.ts',
    bundle: 'packages/cli/dist/samsa.cjs',
    companions: {
      'compute-worker': 'packages/broker/src/node/compute-worker.ts',
      'node-worker': 'packages/broker/src/node/node-worker.ts',
      operator: 'packages/cli/src/operator-main.ts',
    },
  },
]

/** What decides which versions and entries the bundle holds, besides its sources. */
const settings = ['pnpm-lock.yaml', 'scripts/bundle.ts', 'scripts/bundle/options.ts']

const root = fileURLToPath(new URL('..', import.meta.url))

/** Bytes under the file's name all at once; `modified` is when its inputs were read. */
function put(path: string, contents: string | Uint8Array, modified: Date): void {
  const draft = join(dirname(path), `.${basename(path)}.${process.pid}`)
  writeFileSync(draft, contents)
  utimesSync(draft, modified, modified)
  renameSync(draft, path)
}

function inputsOf(sources: readonly string[]): string {
  const ours = sources.filter((path) => !path.includes('node_modules/'))
  const manifests = new Set(
    ours
      .flatMap((path) => /^packages\/[^/]+\//.exec(path)?.[0] ?? [])
      .map((folder) => `${folder}package.json`),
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
  put(out.replace(/\.cjs$/, '.inputs'), inputsOf(Object.keys(metafile.inputs)), started)
  // Maps first, the program last: once it is there, so is all that it needs.
  const rank = ({ path }: OutputFile) => (path === out ? 2 : path.endsWith('.map') ? 0 : 1)
  for (const file of outputFiles.toSorted((one, other) => rank(one) - rank(other))) {
    put(file.path, file.contents, started)
  }
  process.stdout.write(`${bundle}: ${Math.round(statSync(out).size / 1024)} KiB\n`)
}

try {
  for (const binary of binaries) await bundleOne(binary)
} catch (error) {
  // A failed build: esbuild has said what and where.
  if (!(error instanceof Error && 'errors' in error)) throw error
  process.exitCode = 1
}
