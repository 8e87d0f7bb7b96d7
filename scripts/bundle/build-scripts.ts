import { readFileSync } from 'node:fs'
import { basename, join } from 'node:path'
import { build, type BuildOptions, type Metafile, type OutputFile, type Plugin } from 'esbuild'
import { scriptOptions } from './options.ts'

const COMMAND_TABLE = 'packages/cli/src/command-tree.ts'
const TOOL_TABLE = 'packages/cli/src/kafka-tools/tools.table.ts'
const ENTRIES = 'packages/cli/src/scripts'

/** The scripts that hold commands. Each has an entry point of its name in `ENTRIES`. */
const commandScripts: readonly string[] = [
  'client',
  'node',
  'operator',
  'bridge',
  'exporter',
  'connect',
  'balancer',
]

/** The entry points that contain no command: the launcher and the worker threads. */
const otherScripts: Readonly<Record<string, string>> = {
  samsa: `${ENTRIES}/launcher.ts`,
  'compute-worker': 'packages/broker/src/node/compute-worker.ts',
  'network-worker': 'packages/broker/src/node/network-worker.ts',
  'service-worker': 'packages/cli/bin/service-worker.mjs',
}

export interface ScriptsOptions {
  readonly options: BuildOptions
  /** Replaces the entry point of the node's script. */
  readonly nodeEntry?: string
  /** Additional entry points by output name. */
  readonly workers?: Readonly<Record<string, string>>
}

export interface BuiltScripts {
  readonly outputFiles: readonly OutputFile[]
  readonly metafile: Metafile
}

/** Builds the launcher, the scripts and the worker threads, in memory (docs/adr/0018-one-package.md). */
export async function buildScripts(
  root: string,
  { options, nodeEntry, workers }: ScriptsOptions,
): Promise<readonly BuiltScripts[]> {
  const owners = readCommandOwners(root)
  const buildOne = (
    script: string,
    entryPoints: Record<string, string>,
    own: BuildOptions = {},
  ): Promise<BuiltScripts> =>
    build({
      ...scriptOptions,
      ...options,
      ...own,
      absWorkingDir: root,
      entryPoints,
      write: false,
      metafile: true,
      plugins: [
        omitCommandsPlugin(script, owners),
        siblingScriptsPlugin,
        slimFastifyPlugin,
        slimMysqlPlugin,
        ...(options.plugins ?? []),
      ],
    })
  const entryOf = (script: string): string =>
    (script === 'node' ? nodeEntry : undefined) ?? `${ENTRIES}/${script}.ts`
  return Promise.all([
    ...commandScripts.map((script) => buildOne(script, { [script]: entryOf(script) })),
    buildOne('schemas', { schemas: 'packages/serde/src/text.ts' }),
    buildOne('connectors', { connectors: `${ENTRIES}/connectors.ts` }),
    // Plug-ins may be ES modules, so this `import()` must not become a `require`.
    buildOne(
      'launcher',
      { 'connector-worker': 'packages/cli/bin/connector-worker.mjs' },
      { supported: {} },
    ),
    buildOne('launcher', { ...otherScripts, ...workers }),
  ])
}

/**
 * Returns the scripts that need each lazily imported CLI module. Reads the command table as text, because an install
 * from git builds the package without the workspace's links.
 */
function readCommandOwners(root: string): ReadonlyMap<string, readonly string[]> {
  const row = /(?:script: '(\w+)',\s+)?load:[^']+'(\.\/(?:commands|tools)\/[^']+)'/g
  const rows = [COMMAND_TABLE, TOOL_TABLE].flatMap((table) => [
    ...readFileSync(join(root, table), 'utf8').matchAll(row),
  ])
  return new Map<string, readonly string[]>([
    ...rows.map(([, script = 'client', path = '']) => [path, [script]] as const),
    // Completing topic and group names needs the admin client, and only these scripts have commands that take them.
    ['./broker-names.ts', ['client', 'node']],
    ['./kafka-tools/run-tool.ts', ['client', 'node']],
  ])
}

/** An esbuild plugin that leaves out the commands of other scripts. The launcher never asks a script for them. */
function omitCommandsPlugin(
  script: string,
  owners: ReadonlyMap<string, readonly string[]>,
): Plugin {
  const namespace = 'omitted'
  return {
    name: 'commands of other scripts',
    setup(build) {
      build.onResolve(
        { filter: /^\.\/(commands\/|tools\/|kafka-tools\/|broker-names)/ },
        ({ path }) =>
          owners.get(path)?.includes(script) === false ? { path: 'command', namespace } : undefined,
      )
      build.onLoad({ filter: /./, namespace }, () => ({
        contents: `throw new Error('the command is not in the ${script} script')`,
      }))
    },
  }
}

/**
 * An esbuild plugin that leaves out the packages behind fastify's schema compilers, plugin version checks and
 * `inject`. The services use fastify only as a router, and would otherwise load this code at every start.
 */
const slimFastifyPlugin: Plugin = {
  name: 'unused parts of fastify',
  setup(build) {
    const namespace = 'unused'
    const filter = /^(semver|light-my-request|@fastify\/(ajv|fast-json-stringify)-compiler)$/
    build.onResolve({ filter }, ({ importer, path }) =>
      /node_modules[\\/]fastify[\\/]/.test(importer) ? { path, namespace } : undefined,
    )
    build.onLoad({ filter: /./, namespace }, ({ path }) => ({
      contents: `module.exports = () => { throw new Error('${path} is not in the bundle') }`,
    }))
  },
}

/** What replaces two large dependencies of mysql2. */
const mysqlReplacements: Readonly<Record<string, string>> = {
  // The certificates behind `ssl: 'Amazon RDS'`. Connectors take certificates from their truststore.
  'aws-ssl-profiles': `throw new Error('aws-ssl-profiles is not in the bundle')`,
  // Connections use utf8mb4, so the server sends all text in UTF-8, whatever its default character set is. mysql2
  // calls MySQL's three-byte subset of UTF-8 cesu8.
  'iconv-lite': `exports.getDecoder = () => ({ write: (bytes) => bytes.toString(), end: () => '' })
    exports.getEncoder = (name) => {
      if (name !== 'cesu8') throw new Error('MySQL connections must use utf8mb4, not ' + name)
      return { write: (text) => Buffer.from(text), end: () => undefined }
    }`,
}

const slimMysqlPlugin: Plugin = {
  name: 'unused parts of mysql2',
  setup(build) {
    const namespace = 'replaced'
    const filter = new RegExp(`^(${Object.keys(mysqlReplacements).join('|')})$`)
    build.onResolve({ filter }, ({ importer, path }) =>
      /node_modules[\\/]mysql2[\\/]/.test(importer) ? { path, namespace } : undefined,
    )
    build.onLoad({ filter: /./, namespace }, ({ path }) => ({ contents: mysqlReplacements[path]! }))
  },
}

/** An esbuild plugin that makes the launcher load the built scripts instead of containing them. */
const siblingScriptsPlugin: Plugin = {
  name: 'sibling scripts',
  setup(build) {
    // The schema libraries are large, and most runs of a command or of the bridge do not use them.
    build.onResolve({ filter: /^@samsa\/serde\/text$/ }, () => ({
      path: './schemas.cjs',
      external: true,
    }))
    // `samsa mirror` runs the connectors in its own thread.
    build.onResolve({ filter: /^\.\.\/scripts\/connectors\.ts$/ }, () => ({
      path: './connectors.cjs',
      external: true,
    }))
    const filter = new RegExp(`^\\./(${commandScripts.join('|')})\\.ts$`)
    build.onResolve({ filter }, ({ importer, path }) =>
      basename(importer) === 'launcher.ts'
        ? { path: path.replace(/\.ts$/, '.cjs'), external: true }
        : undefined,
    )
  },
}
