import { execFile } from 'node:child_process'
import { createHash } from 'node:crypto'
import { mkdir, mkdtemp, readdir, readFile, rename, rm } from 'node:fs/promises'
import { homedir } from 'node:os'
import { join, relative } from 'node:path'
import { promisify } from 'node:util'
import type { PinnedPackage } from './platforms.ts'

const run = promisify(execFile)

/** npm lists every file of a package that it packs. */
const OUTPUT_BYTES_MAX = 64 * 1024 * 1024

/**
 * Returns files of an npm package by their paths in it: those that `paths` name, or all. npm downloads the package
 * once, from the machine's registry, and the tarball's hash is checked on every use.
 */
export async function fetchPackage(
  pinned: PinnedPackage,
  paths: readonly string[] = [],
): Promise<ReadonlyMap<string, Uint8Array>> {
  const cache = join(process.env['XDG_CACHE_HOME'] || join(homedir(), '.cache'), 'samsa-build')
  const tarball = join(cache, `${pinned.name.replace('/', '+')}@${pinned.version}.tgz`)
  await mkdir(cache, { recursive: true })
  const scratch = await mkdtemp(join(cache, 'unpack-'))
  try {
    if (!(await hasIntegrity(tarball, pinned)))
      await rename(await download(pinned, scratch), tarball)
    await run('tar', ['-xzf', tarball, '-C', scratch, ...paths.map((path) => `package/${path}`)])
    return await readFiles(join(scratch, 'package'))
  } finally {
    await rm(scratch, { recursive: true, force: true })
  }
}

async function hasIntegrity(tarball: string, { integrity }: PinnedPackage): Promise<boolean> {
  const bytes = await readFile(tarball).catch(() => undefined)
  if (bytes === undefined) return false
  return `sha512-${createHash('sha512').update(bytes).digest('base64')}` === integrity
}

/** Returns the path of the tarball in `directory`, which must be empty. */
async function download(pinned: PinnedPackage, directory: string): Promise<string> {
  const spec = `${pinned.name}@${pinned.version}`
  const argv = ['pack', spec, '--ignore-scripts', '--loglevel=error']
  await run('npm', argv, { cwd: directory, maxBuffer: OUTPUT_BYTES_MAX }).catch((cause: Error) => {
    throw new Error(`Cannot download ${spec}, which needs npm and its registry: ${cause.message}`)
  })
  const tarball = join(directory, (await readdir(directory))[0]!)
  if (await hasIntegrity(tarball, pinned)) return tarball
  throw new Error(
    `The registry's ${spec} does not have the pinned hash ${pinned.integrity}. Check the registry, or the pin if you changed the version.`,
  )
}

/** Reads all files below a directory, by their relative paths. */
export async function readFiles(directory: string): Promise<ReadonlyMap<string, Uint8Array>> {
  const files = new Map<string, Uint8Array>()
  for (const entry of await readdir(directory, { recursive: true, withFileTypes: true })) {
    const path = join(entry.parentPath, entry.name)
    if (entry.isFile()) files.set(relative(directory, path), await readFile(path))
  }
  return files
}
