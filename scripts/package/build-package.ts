import { readFileSync } from 'node:fs'
import { createRequire } from 'node:module'
import { basename, join } from 'node:path'
import { build, type OutputFile } from 'esbuild'
import { scriptOptions } from '../bundle/options.ts'
import { forRequire } from './declarations.ts'
import { type Manifest, publishedManifest } from './manifest.ts'
import { handOver, nodeCommandsIn } from './node-commands.ts'
import { workspaceModules } from './workspace-modules.ts'

/** Entry points of the package. Each gets an ES module, a CommonJS module and type declarations. */
const entries: readonly string[] = ['index', 'testing']

/** The oldest Node.js version that has all the APIs that Samsa uses. */
const target = 'node22.15'

/** File contents by path within the package. */
export type PackageFiles = ReadonlyMap<string, string | Uint8Array>

/** Builds the published package from the repository at `root`. */
export async function buildPackage(root: string): Promise<PackageFiles> {
  const folder = join(root, 'packages/samsa')
  const read = (path: string): string => readFileSync(join(folder, path), 'utf8')
  const manifest = publishedManifest(JSON.parse(read('package.json')) as Manifest, entries)
  const files = new Map<string, string | Uint8Array>([
    ['package.json', `${JSON.stringify(manifest, null, 2)}\n`],
    ['README.md', read('README.md')],
    ['LICENSE', read('../../LICENSE')],
    ['lz4_wasm_bg.wasm', lz4Module(root)],
    ['node-worker.cjs', "'use strict'\nrequire('./library.cjs').runNodeThread()\n"],
  ])
  for (const file of await scripts(root)) files.set(basename(file.path), file.contents)
  for (const name of entries) {
    const declarations = read(`types/${name}.d.ts`)
    files.set(`${name}.d.ts`, declarations)
    files.set(`${name}.d.cts`, forRequire(declarations))
    for (const [file, text] of await entryModules(folder, name)) files.set(file, text)
  }
  return files
}

/**
 * Builds the package's scripts. `samsa.cjs` contains everything. `client.cjs` contains only the client commands, so
 * that they start quickly. The launcher `samsa.mjs` chooses between the two.
 */
async function scripts(root: string): Promise<readonly OutputFile[]> {
  const common = {
    absWorkingDir: root,
    outdir: 'packages/samsa/dist',
    write: false,
    target,
  } as const
  const modules = workspaceModules(root)
  const whole = await build({
    ...scriptOptions,
    ...common,
    plugins: [modules],
    metafile: true,
    entryPoints: {
      samsa: 'packages/samsa/src/script.ts',
      'compute-worker': 'packages/broker/src/node/compute-worker.ts',
    },
  })
  const client = await build({
    ...scriptOptions,
    ...common,
    entryPoints: { client: 'packages/cli/src/main.ts' },
    plugins: [modules, handOver(nodeCommandsIn(whole.metafile), 'samsa.cjs')],
  })
  const launcher = await build({
    ...common,
    entryPoints: { samsa: 'packages/cli/bin/published.mjs' },
    bundle: true,
    platform: 'node',
    format: 'esm',
    outExtension: { '.js': '.mjs' },
  })
  const library = await build({
    ...scriptOptions,
    ...common,
    entryPoints: { library: 'packages/cli/bin/library.mjs' },
  })
  return [whole, client, launcher, library].flatMap(({ outputFiles }) => outputFiles)
}

/** Builds the CommonJS and ES module wrappers of an entry point. They list each export by name, for static analysis. */
async function entryModules(
  folder: string,
  name: string,
): Promise<readonly (readonly [string, string])[]> {
  const { metafile } = await build({
    entryPoints: [join(folder, `src/${name}.ts`)],
    outdir: folder,
    write: false,
    metafile: true,
    format: 'esm',
  })
  const names = Object.values(metafile.outputs).flatMap((output) => output.exports)
  const assigned = names.map((one) => `exports.${one} = ${name}.${one}\n`).join('')
  return [
    [`${name}.cjs`, `'use strict'\nconst { ${name} } = require('./library.cjs')\n${assigned}`],
    [
      `${name}.js`,
      `import entry from './${name}.cjs'\nexport const { ${names.join(', ')} } = entry\n`,
    ],
  ]
}

function lz4Module(root: string): Uint8Array {
  const { resolve } = createRequire(join(root, 'packages/protocol/package.json'))
  return readFileSync(resolve('lz4-wasm/lz4_wasm_bg.wasm'))
}
