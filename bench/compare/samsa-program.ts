/**
 * Chooses the build of Samsa that a benchmark starts. By default that is the packed package, installed with npm, so
 * that the figures describe what users run.
 */
import { createHash } from 'node:crypto'
import { existsSync, mkdirSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { dirname, join, resolve } from 'node:path'
import { fileURLToPath } from 'node:url'
import { parseArgs } from 'node:util'
import { buildRelease } from '@samsa/test/earlier-release'
import { progress } from '../progress.ts'
import { runTool } from './run-tool.ts'

export const PROGRAM_USAGE = `Samsa is packed and installed with npm in a temporary directory. Options:
  --tarball FILE     install this packed file instead of packing the working tree
  --commit ID        the commit from which --tarball was packed, for the results
  --without-native   install without the optional native packages
  --sources          run the working tree, as pnpm start does`

export type Variant = 'as installed' | 'without native packages' | 'from the sources'

export interface ProgramChoice {
  readonly variant: Variant
  readonly tarball: string | undefined
  readonly commit: string | undefined
}

export interface SamsaProgram {
  readonly variant: Variant
  /** Path of the `samsa` executable, a script for Node.js. */
  readonly entry: string
  /** The Git commit, with `-dirty` for uncommitted changes, or the checksum of a packed file of unknown origin. */
  readonly commit: string
  /** The optional native packages that this build finds. */
  readonly nativePackages: readonly string[]
}

interface PackedFile {
  readonly path: string
  readonly commit: string
}

const OPTIONS = {
  tarball: { type: 'string' },
  commit: { type: 'string' },
  'without-native': { type: 'boolean' },
  sources: { type: 'boolean' },
} as const

const root = fileURLToPath(new URL('../..', import.meta.url))
const programs = new Map<Variant, Promise<SamsaProgram>>()
let choice: ProgramChoice = { variant: 'as installed', tarball: undefined, commit: undefined }
let packed: Promise<PackedFile> | undefined

/** Separates the options in `PROGRAM_USAGE` from a benchmark's own arguments. */
export function parseProgramChoice(args: readonly string[]): ProgramChoice & { rest: string[] } {
  const { tokens } = parseArgs({ args: [...args], options: OPTIONS, strict: false, tokens: true })
  const own = new Set(
    tokens.flatMap((token) => {
      if (token.kind !== 'option' || !Object.hasOwn(OPTIONS, token.name)) return []
      return token.inlineValue === false ? [token.index, token.index + 1] : [token.index]
    }),
  )
  const { values } = parseArgs({ args: args.filter((_, at) => own.has(at)), options: OPTIONS })
  const { commit, sources = false, tarball, 'without-native': withoutNative = false } = values
  if (sources && (withoutNative || tarball !== undefined))
    throw new Error('--sources cannot be combined with --without-native or --tarball')
  if (commit !== undefined && tarball === undefined) throw new Error('--commit needs --tarball')
  const installed = withoutNative ? 'without native packages' : 'as installed'
  const rest = args.filter((_, at) => !own.has(at))
  return { variant: sources ? 'from the sources' : installed, tarball, commit, rest }
}

/** Sets the build for the rest of this process. Call it before `samsaProgram`. */
export function chooseProgram(chosen: ProgramChoice): void {
  choice = chosen
}

/** Returns a build of Samsa. The first call for a variant installs it, and it is removed when this process exits. */
export function samsaProgram(variant: Variant = choice.variant): Promise<SamsaProgram> {
  const program = programs.get(variant) ?? prepare(variant)
  programs.set(variant, program)
  return program
}

/** Installs another commit of Samsa, or a packed file, in the same variant as `samsaProgram`. */
export async function installOtherProgram(
  commitOrFile: string,
  option = '--against',
): Promise<SamsaProgram> {
  if (choice.variant === 'from the sources')
    throw new Error(`${option} compares installed packages: remove --sources`)
  const file = commitOrFile.endsWith('.tgz')
    ? findPackedFile(option, commitOrFile, undefined)
    : await packCommit(option, commitOrFile)
  return install(file, choice.variant)
}

/** Returns the builds that this process has used. */
export function usedPrograms(): Promise<readonly SamsaProgram[]> {
  return Promise.all(programs.values())
}

async function prepare(variant: Variant): Promise<SamsaProgram> {
  if (variant === 'from the sources') {
    hideWorkspacePackages()
    const entry = join(root, 'packages/cli/bin/start.mjs')
    const nativePackages = await findNativePackages(
      join(root, 'packages/samsa/package.json'),
      join(root, 'packages/cli/dist/samsa.cjs'),
    )
    return { variant, entry, commit: await readCommit(), nativePackages }
  }
  return install(await (packed ??= pack()), variant)
}

async function install({ commit, path }: PackedFile, variant: Variant): Promise<SamsaProgram> {
  hideWorkspacePackages()
  const prefix = join(createTemporaryDirectory(), 'project')
  mkdirSync(prefix)
  writeFileSync(join(prefix, 'package.json'), '{ "private": true }\n')
  progress(`installing Samsa ${commit} with npm (${variant})`)
  const isWithoutNative = variant === 'without native packages'
  const flags = ['--prefix', prefix, '--no-audit', '--no-fund', '--loglevel=error']
  await runTool('npm', ['install', path, ...flags, ...(isWithoutNative ? ['--omit=optional'] : [])])
  const entry = join(prefix, 'node_modules/samsa/samsa.mjs')
  const nativePackages = await findNativePackages(join(dirname(entry), 'package.json'), entry)
  if (isWithoutNative && nativePackages.length > 0) {
    throw new Error(
      `${entry} finds ${nativePackages.join(' and ')} despite --omit=optional: set TMPDIR to a directory without node_modules above it`,
    )
  }
  return { variant, entry, commit, nativePackages }
}

/** pnpm adds the workspace's packages to NODE_PATH, where an installed Samsa would find the native packages. */
function hideWorkspacePackages(): void {
  delete process.env['NODE_PATH']
}

async function pack(): Promise<PackedFile> {
  if (choice.tarball !== undefined)
    return findPackedFile('--tarball', choice.tarball, choice.commit)
  return packTree(root, await readCommit())
}

function findPackedFile(option: string, file: string, commit: string | undefined): PackedFile {
  const path = resolve(process.env['INIT_CWD'] ?? '.', file)
  if (!existsSync(path))
    throw new Error(`${option}: ${path} does not exist; create it with pnpm pack:samsa`)
  const checksum = createHash('sha256').update(readFileSync(path)).digest('hex').slice(0, 12)
  return { path, commit: commit ?? `sha256:${checksum}` }
}

async function packCommit(option: string, revision: string): Promise<PackedFile> {
  const parse = ['rev-parse', '--verify', '--quiet', '--short=8', '--end-of-options']
  const output = await runTool('git', ['-C', root, ...parse, `${revision}^{commit}`]).catch(
    () => '',
  )
  const commit = output.trim()
  if (commit === '')
    throw new Error(`${option}: ${revision} is neither a commit of this repository nor a .tgz file`)
  const tree = join(createTemporaryDirectory(), 'tree')
  progress(`building Samsa ${commit}`)
  await buildRelease(commit, tree)
  return packTree(tree, commit)
}

async function packTree(tree: string, commit: string): Promise<PackedFile> {
  progress(`packing Samsa ${commit}`)
  const script = join(tree, 'scripts/pack-samsa.ts')
  const output = await runTool(process.execPath, [script, createTemporaryDirectory()])
  return { path: output.trim(), commit }
}

/** The files that `--record` writes do not count as changes, so that a recorded run can be continued. */
async function readCommit(): Promise<string> {
  const git = async (...args: string[]) => (await runTool('git', ['-C', root, ...args])).trim()
  const recorded = [':!bench/results.json', ':!docs/performance.*', ':!*README.md']
  const changes = await git('status', '--porcelain', '--untracked-files=no', '--', ...recorded)
  return (await git('rev-parse', '--short=8', 'HEAD')) + (changes === '' ? '' : '-dirty')
}

/** Returns the manifest's optional packages that `script` can resolve, in a process like the broker's. */
async function findNativePackages(
  manifestFile: string,
  script: string,
): Promise<readonly string[]> {
  const manifest = JSON.parse(readFileSync(manifestFile, 'utf8')) as Record<string, object>
  const names = Object.keys({
    ...manifest['optionalDependencies'],
    ...manifest['peerDependencies'],
  })
  const code = `const [script, ...names] = process.argv.slice(1)
    const { resolve } = require('node:module').createRequire(script)
    JSON.stringify(names.filter((name) => { try { return resolve(name) } catch { return false } }))`
  const output = await runTool(process.execPath, ['-p', code, script, ...names])
  return JSON.parse(output) as string[]
}

function createTemporaryDirectory(): string {
  const directory = mkdtempSync(join(tmpdir(), 'samsa-installed-'))
  process.once('exit', () => rmSync(directory, { recursive: true, force: true }))
  return directory
}
