/**
 * `pnpm bundle`: builds the `samsa` command as a launcher, a few scripts, and one file per kind of worker thread.
 * They need only Node.js and the optional native packages.
 *
 * `pnpm start` passes names of scripts, to build only those and the scripts that they load.
 *
 * Each script comes with a source map. `NAME.inputs` and `all.inputs` list the source files, so that `pnpm start` can
 * detect a stale script. `THIRD-PARTY-NOTICES` has the licences of the third-party packages. Files are written
 * atomically, so concurrent runs are safe.
 */
import { existsSync, globSync, mkdirSync, renameSync, utimesSync, writeFileSync } from 'node:fs'
import { basename, join } from 'node:path'
import { fileURLToPath } from 'node:url'
import { build } from 'esbuild'
import { services } from '../packages/cli/src/services.table.ts'
import {
  buildScript,
  type BuiltScripts,
  credentialScripts,
  scriptNames,
  type ScriptsOptions,
} from './bundle/build-scripts.ts'
import { buildNotices, NOTICES_FILE } from './bundle/notices.ts'

const DIRECTORY = 'packages/cli/dist'

/** Files other than sources that affect the bundle: dependency versions and build settings. */
const settings = [
  'pnpm-lock.yaml',
  'scripts/bundle.ts',
  'scripts/bundle/build-scripts.ts',
  'scripts/bundle/notices.ts',
  'scripts/bundle/options.ts',
  'packages/console/src/node/build-ui.ts',
]

const root = fileURLToPath(new URL('..', import.meta.url))
const started = new Date()

const scriptsOptions: ScriptsOptions = {
  options: { outdir: DIRECTORY, target: 'node24', sourcemap: 'linked' },
  workers: { 'node-worker': 'packages/cli/bin/node-worker.mjs' },
}

/** Writes a file of the bundle, dated at the start of the build, so that a source edited meanwhile counts as newer. */
function writeAtomically(name: string, contents: string | Uint8Array): void {
  const temporaryPath = join(root, DIRECTORY, `.${name}.${process.pid}`)
  writeFileSync(temporaryPath, contents)
  utimesSync(temporaryPath, started, started)
  renameSync(temporaryPath, join(root, DIRECTORY, name))
}

function formatInputList(results: readonly BuiltScripts[]): string {
  const sources = [...new Set(results.flatMap(({ metafile }) => Object.keys(metafile.inputs)))]
  const ours = sources.filter((path) => !path.includes('node_modules/') && !path.includes(':'))
  const manifests = new Set(
    ours
      .flatMap((path) => /^packages\/[^/]+\//.exec(path)?.[0] ?? [])
      .map((directory) => `${directory}package.json`),
  )
  return [...settings, ...manifests, ...ours].join('\n')
}

/** Lists the third-party packages that the bundle loads at run time, which the container image includes. */
function listRunTimePackages(): readonly string[] {
  // The packages of koffi's binaries have no licence file, so add koffi itself.
  return globSync(['packages/cli/node_modules/{*,@*/*}', 'node_modules/koffi'], {
    cwd: root,
  }).filter((path) => !path.includes('@samsa') && existsSync(join(root, path, 'package.json')))
}

function writeOutputs(results: readonly BuiltScripts[]): void {
  for (const { path, contents } of results.flatMap(({ outputFiles }) => outputFiles)) {
    const name = basename(path)
    writeAtomically(name, contents)
    if (name.endsWith('.map')) continue
    process.stdout.write(`${DIRECTORY}/${name}: ${Math.round(contents.length / 1024)} KiB\n`)
  }
}

function withLoadedScripts(script: string): readonly string[] {
  // Any node's config can enable tiered storage, and `samsa dev` can start from a backup.
  if (script === 'node')
    return [script, 'remote', 'remote-worker', 'tier', 'aws-identity', ...credentialScripts]
  return [script, ...(services[script]?.loads ?? [])]
}

async function bundleScripts(scripts: readonly string[]): Promise<readonly BuiltScripts[]> {
  const building = [...new Set(scripts.flatMap(withLoadedScripts))].map(
    async (script) => [script, await buildScript(root, script, scriptsOptions)] as const,
  )
  const built = new Map(await Promise.all(building))
  const results = [...built.values()].flat()
  writeOutputs(results)
  // A list of inputs marks its script as up to date, so the lists are written last.
  for (const script of scripts) {
    const needed = withLoadedScripts(script).flatMap((name) => built.get(name)!)
    writeAtomically(`${script}.inputs`, formatInputList(needed))
  }
  return results
}

/** Builds every script, and the files that only the container image needs. */
async function bundleAll(): Promise<void> {
  const results = await bundleScripts(scriptNames)
  const container = await build({
    absWorkingDir: root,
    entryPoints: ['packages/cli/bin/container.mjs'],
    outfile: `${DIRECTORY}/container.mjs`,
    bundle: true,
    platform: 'node',
    format: 'esm',
    write: false,
    metafile: true,
  })
  writeOutputs([container])
  const metafiles = results.map(({ metafile }) => metafile)
  writeAtomically(NOTICES_FILE, buildNotices(root, metafiles, listRunTimePackages()))
  writeAtomically('all.inputs', formatInputList([...results, container]))
}

async function bundleForStart(names: readonly string[]): Promise<void> {
  // esbuild is a Go program. Collecting its garbage less often saves a quarter of the CPU time, and a build of a few
  // scripts can afford the memory.
  process.env['GOGC'] ??= '400'
  // An unknown name comes from a mistyped `pnpm start --with`, which `samsa dev` then reports with a suggestion.
  await bundleScripts(names.filter((name) => scriptNames.includes(name)))
}

const names = process.argv.slice(2)
try {
  mkdirSync(join(root, DIRECTORY), { recursive: true })
  await (names.length === 0 || names.includes('all') ? bundleAll() : bundleForStart(names))
} catch (error) {
  // esbuild has already printed the errors of a failed build.
  if (!(error instanceof Error && 'errors' in error)) throw error
  process.exitCode = 1
}
