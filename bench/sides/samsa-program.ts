/**
 * Chooses the build of Samsa that a benchmark starts. By default that is the packed package, installed with npm, so
 * that the figures describe what users run.
 */
import { hash } from 'node:crypto'
import { copyFileSync, existsSync, readFileSync, writeFileSync } from 'node:fs'
import { dirname, join } from 'node:path'
import { buildRelease } from '@samsa/test/earlier-release'
import { cache } from '@samsa/test/peers/cache'
import { session } from '../runner/measure.ts'
import { defineOptions, resolveArgument } from '../runner/options.ts'
import { createLastingDirectory, inRepository, progress, runTool } from '../runner/scope.ts'

interface SamsaOptions extends Readonly<Record<'tarball' | 'commit' | 'profile', string>> {
  readonly withoutNative: boolean
  readonly sources: boolean
  readonly override: readonly string[]
}

/** The options of every benchmark that starts Samsa. */
export const samsaOptions: SamsaOptions = defineOptions({
  tarball: ['', 'install this packed file instead of packing the working tree'],
  commit: ['', 'the commit from which --tarball was packed, for the results'],
  withoutNative: [false, 'install Samsa without the optional native packages'],
  sources: [false, 'run the working tree, as pnpm start does'],
  override: [[] as string[], 'a server property for every broker, as KEY=VALUE; repeatable'],
  profile: ['', "Samsa's processes write one .cpuprofile per thread to this directory on shutdown"],
})

export const BUILD_HELP =
  'a commit, a packed .tgz file, a launcher (.mjs), a project in which Samsa is installed, sources or unbundled'

/** The option of every benchmark that can measure an earlier build as one more side. */
export const beforeOptions: Readonly<{ before: string }> = defineOptions({
  before: ['', `also measure this earlier build: ${BUILD_HELP}`],
})

type Variant = 'as installed' | 'without native packages' | 'from the sources'

export interface SamsaProgram {
  readonly variant: Variant
  /** Path of the `samsa` executable, a script for Node.js. */
  readonly entry: string
  /** The Git commit, with `-dirty` for uncommitted changes, or the checksum of a packed file of unknown origin. */
  readonly commit: string
  /** The optional native packages that this build finds. */
  readonly nativePackages: readonly string[]
}

let chosen: Promise<SamsaProgram> | undefined
let earlier: Promise<SamsaProgram> | undefined

export function chooseVariant(): Variant {
  const { commit, sources, tarball, withoutNative } = samsaOptions
  if (sources && (withoutNative || tarball !== ''))
    throw new Error('--sources cannot be combined with --without-native or --tarball')
  if (commit !== '' && tarball === '') throw new Error('--commit needs --tarball')
  if (sources) return 'from the sources'
  return withoutNative ? 'without native packages' : 'as installed'
}

/** Returns the build that the options choose. The first call installs it. */
export function samsaProgram(): Promise<SamsaProgram> {
  const prepare = async (): Promise<SamsaProgram> => {
    if (chooseVariant() === 'from the sources') return findProgram('sources')
    if (samsaOptions.tarball !== '') return findProgram(samsaOptions.tarball, samsaOptions.commit)
    const commit = await readCommit()
    return install(await packTree(inRepository('.'), commit), commit)
  }
  return (chosen ??= prepare())
}

/** Returns the build of `--before`, if it is given. The first call installs it. */
export function earlierProgram(): Promise<SamsaProgram> | undefined {
  return beforeOptions.before === '' ? undefined : (earlier ??= findProgram(beforeOptions.before))
}

/** Returns the path of a file in the installed package. */
export async function findInstalled(file: string, program?: SamsaProgram): Promise<string> {
  if (samsaOptions.sources)
    throw new Error("this benchmark loads the installed package's libraries: remove --sources")
  return join(dirname((program ?? (await samsaProgram())).entry), file)
}

export function listProfileFlags(): string[] {
  return samsaOptions.profile === ''
    ? []
    : ['--cpu-prof', `--cpu-prof-dir=${resolveArgument(samsaOptions.profile)}`]
}

/** Finds or installs a build that `BUILD_HELP` describes. */
export async function findProgram(name: string, commit = ''): Promise<SamsaProgram> {
  if (name === 'sources' || name === 'unbundled') {
    const entry = inRepository(`packages/cli/bin/${name === 'sources' ? 'start' : 'samsa'}.mjs`)
    // The launcher builds its scripts first, which several nodes must not do at once.
    await runTool(process.execPath, [entry, '--version'])
    return describeProgram('from the sources', entry, await readCommit())
  }
  const path = resolveArgument(name)
  if (name.endsWith('.tgz')) {
    if (!existsSync(path)) throw new Error(`${path} does not exist; create it with pnpm pack:samsa`)
    return install(path, commit || `sha256:${hash('sha256', readFileSync(path)).slice(0, 12)}`)
  }
  const entry = name.endsWith('.mjs') ? path : join(path, 'node_modules/samsa/samsa.mjs')
  if (existsSync(entry)) return describeProgram('as installed', entry, name)
  const id = await git(
    'rev-parse',
    '--verify',
    '--short=8',
    '--end-of-options',
    `${name}^{commit}`,
  ).catch((cause: unknown) => {
    throw new Error(`${name} is not ${BUILD_HELP}`, { cause })
  })
  // A commit never changes, so it is built only once.
  const kept = await cache.install(`samsa-${id}`, async (directory) => {
    const tree = join(createLastingDirectory(), 'tree')
    await buildRelease(id, tree)
    copyFileSync(await packTree(tree, id), join(directory, 'samsa.tgz'))
  })
  return install(join(kept, 'samsa.tgz'), id)
}

/** Returns the path of the packed file. */
function packTree(tree: string, commit: string): Promise<string> {
  progress(`packing Samsa ${commit}`)
  return runTool(process.execPath, [join(tree, 'scripts/pack-samsa.ts'), createLastingDirectory()])
}

async function install(path: string, commit: string): Promise<SamsaProgram> {
  const variant = chooseVariant()
  if (variant === 'from the sources')
    throw new Error('only installed packages can be compared with each other: remove --sources')
  const prefix = createLastingDirectory()
  writeFileSync(join(prefix, 'package.json'), '{ "private": true }\n')
  progress(`installing Samsa ${commit} with npm (${variant})`)
  const { withoutNative } = samsaOptions
  await runTool('npm', [
    'install',
    path,
    '--prefix',
    prefix,
    '--no-audit',
    '--no-fund',
    ...(withoutNative ? ['--omit=optional'] : []),
  ])
  const program = await describeProgram(
    variant,
    join(prefix, 'node_modules/samsa/samsa.mjs'),
    commit,
  )
  if (withoutNative && program.nativePackages.length > 0)
    throw new Error(
      `${program.entry} finds ${program.nativePackages.join(' and ')} despite --omit=optional: set --data to a directory without node_modules above it`,
    )
  return program
}

/** Finds the optional packages that the build can resolve, in a process like the broker's. */
async function describeProgram(
  variant: Variant,
  entry: string,
  commit: string,
): Promise<SamsaProgram> {
  // pnpm adds the workspace's packages to NODE_PATH, where an installed Samsa would find the native packages.
  delete process.env['NODE_PATH']
  const installed = join(dirname(entry), 'package.json')
  const manifest = JSON.parse(
    readFileSync(
      existsSync(installed) ? installed : inRepository('packages/samsa/package.json'),
      'utf8',
    ),
  ) as Record<string, object>
  const names = Object.keys({
    ...manifest['optionalDependencies'],
    ...manifest['peerDependencies'],
  })
  const code = `const [script, ...names] = process.argv.slice(1)
    const { resolve } = require('node:module').createRequire(script)
    JSON.stringify(names.filter((name) => { try { return resolve(name) } catch { return false } }))`
  const nativePackages = JSON.parse(
    await runTool(process.execPath, ['-p', code, entry, ...names]),
  ) as string[]
  session.setup.add(`Samsa ${commit} ${variant} (${nativePackages.join(', ') || 'no native code'})`)
  return { variant, entry, commit, nativePackages }
}

const git = (...args: string[]): Promise<string> =>
  runTool('git', ['-C', inRepository('.'), ...args])

/** The files that `--record` writes do not count as changes, so that a recorded run can be continued. */
async function readCommit(): Promise<string> {
  const recorded = [':!bench/results.json', ':!docs/performance.*', ':!*README.md']
  const changes = await git('status', '--porcelain', '--untracked-files=no', '--', ...recorded)
  return (await git('rev-parse', '--short=8', 'HEAD')) + (changes === '' ? '' : '-dirty')
}
