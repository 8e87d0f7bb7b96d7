import { spawnSync } from 'node:child_process'
import { existsSync, realpathSync } from 'node:fs'
import { basename, dirname, extname, isAbsolute, join, relative, resolve, sep } from 'node:path'
import { decodeTextFile } from '@samsa/base'
import type { FileAccess } from '@samsa/serde/imports'
import { CommandError } from '../frame/command-error.ts'
import { describeSystemError } from '../frame/system-error.ts'

const OUTPUT_BYTES_MAX = 16 * 1024 * 1024
/** A partial clone fetches the objects that it lacks. */
const COMMAND_MS_MAX = 120_000

export function isInside(folder: string, path: string): boolean {
  const steps = relative(folder, path)
  return steps.split(sep)[0] !== '..' && !isAbsolute(steps)
}

function runGit(folder: string, args: readonly string[], input = ''): Buffer | string {
  // In a hook, GIT_DIR would make git take `folder` for the top of the working tree.
  const { GIT_DIR: _, ...env } = process.env
  const options = { cwd: folder, env, input, maxBuffer: OUTPUT_BYTES_MAX, timeout: COMMAND_MS_MAX }
  const { error, status, stdout, stderr } = spawnSync('git', args, options)
  if (error === undefined) return status === 0 ? stdout : stderr.toString().trim()
  throw new CommandError(`cannot run git: ${describeSystemError(error, 'it is not installed')}.`)
}

function readGit(folder: string, args: readonly string[], input?: string): Buffer {
  const output = runGit(folder, args, input)
  if (typeof output !== 'string') return output
  throw new CommandError(`git ${args[0]} failed in ${folder}: ${output}`)
}

export type OpenRevision = (file: string, revision: string) => GitRevision

/** Lets the files of one folder and format share what has been read from git. */
export function cacheRevisions(): OpenRevision {
  const opened = new Map<string, GitRevision>()
  return (file, revision) => {
    const key = [dirname(file), extname(file), revision].join('\0')
    if (!opened.has(key)) opened.set(key, new GitRevision(file, revision))
    return opened.get(key)!
  }
}

interface GitObject {
  readonly id: string
  readonly type: string
  readonly bytes: number
}

/** The files of one commit, by the paths that they would have in the working tree. Nothing is checked out. */
export class GitRevision implements FileAccess {
  readonly name: string
  readonly #extension: string
  readonly #top: string
  readonly #commit: string
  readonly #objectsByPath = new Map<string, GitObject | undefined>()
  readonly #blobsById = new Map<string, Buffer>()

  /** Opens a revision of the repository that has `file`. Throws `CommandError`. */
  constructor(file: string, revision: string) {
    this.name = revision
    this.#extension = extname(file)
    this.#top = readGit(dirname(resolve(file)), ['rev-parse', '--show-toplevel'])
      .toString()
      .trimEnd()
    const commit = runGit(this.#top, [
      'rev-parse',
      '--verify',
      '--end-of-options',
      `${revision}^{commit}`,
    ])
    if (typeof commit === 'string') {
      throw new CommandError(
        `${this.#top} has no revision ${revision}. A CI job often clones only one commit. In that case run "git fetch origin BRANCH", and compare with FETCH_HEAD.`,
      )
    }
    this.#commit = commit.toString().trimEnd()
  }

  async readText(path: string): Promise<string> {
    const id = this.#find(path, 'blob')
    if (id === undefined) throw new Error(`it is not in commit ${this.#commit}`)
    return decodeTextFile(this.#blobsById.get(id) ?? readGit(this.#top, ['cat-file', 'blob', id]))
  }

  async isFile(path: string): Promise<boolean> {
    return this.#find(path, 'blob') !== undefined
  }

  async listFolder(path: string): Promise<readonly string[]> {
    const id = this.#find(path, 'tree')
    if (id === undefined) return []
    const entries = readGit(this.#top, ['ls-tree', '-z', id]).toString()
    const files = [...entries.matchAll(/(\d+) \w+ \w+\t([^\0]+)\0/g)]
    const schemas = files.filter(
      ([, mode, name]) => mode!.startsWith('100') && extname(name!) === this.#extension,
    )
    this.#readAhead(schemas.map(([, , name]) => join(path, name!)))
    return files.map(([, , name]) => name!)
  }

  /** Returns the path that a file had in the commit, which differs if it has moved since, or undefined if it is new. */
  findEarlierPath(path: string): string | undefined {
    if (this.#find(path, 'blob') !== undefined) return path
    const flags = ['--name-status', '-z', '--find-renames', '--diff-filter=DR']
    const output = readGit(this.#top, [
      'diff-index',
      ...flags,
      this.#commit,
      '--',
      `*${this.#extension}`,
    ]).toString()
    const changes = [...output.matchAll(/D\0([^\0]+)\0|R\d+\0([^\0]+)\0([^\0]+)\0/g)]
    const name = this.#nameOf(path)
    // Git does not recognize a moved file that is untracked or has changed much.
    const namesakes = changes.filter(([, deleted = '']) => basename(deleted) === basename(path))
    const earlier =
      changes.find((change) => name !== undefined && change[3] === name)?.[2] ??
      (namesakes.length === 1 ? namesakes[0]![1] : undefined)
    return earlier && relative('.', join(this.#top, earlier))
  }

  /** False also for a folder outside the repository, in a submodule, or with installed dependencies. */
  hasFolder(path: string): boolean {
    return this.#find(path, 'tree') !== undefined
  }

  #find(path: string, type: 'blob' | 'tree'): string | undefined {
    this.#lookUp([path])
    const found = this.#objectsByPath.get(path)
    return found?.type === type ? found.id : undefined
  }

  /** Several paths must not be links, because git answers with two lines for a broken one. */
  #lookUp(paths: readonly string[]): void {
    const unknown = paths.filter(
      (path) => !this.#objectsByPath.has(path) && this.#nameOf(path) !== undefined,
    )
    if (unknown.length === 0) return
    const input = unknown.map((path) => `${this.#commit}:${this.#nameOf(path)}\n`).join('')
    const lines = readGit(this.#top, ['cat-file', '--batch-check', '--follow-symlinks'], input)
      .toString()
      .split('\n')
    for (const [index, path] of unknown.entries()) {
      const [, id, type = '', bytes] = /^([\da-f]+) (\w+) (\d+)$/.exec(lines[index]!) ?? []
      this.#objectsByPath.set(
        path,
        id === undefined ? undefined : { id, type, bytes: Number(bytes) },
      )
    }
  }

  /** The search for a type reads every schema of a folder, which would take seconds with a process for each. */
  #readAhead(paths: readonly string[]): void {
    this.#lookUp(paths)
    const blobs = paths
      .flatMap((path) => this.#objectsByPath.get(path) ?? [])
      .filter(
        ({ id, bytes }) => !this.#blobsById.has(id) && bytes < OUTPUT_BYTES_MAX / 2 / paths.length,
      )
    if (blobs.length === 0) return
    const output = readGit(
      this.#top,
      ['cat-file', '--batch'],
      blobs.map(({ id }) => `${id}\n`).join(''),
    )
    let position = 0
    for (const { id, bytes } of blobs) {
      const start = output.indexOf('\n', position) + 1
      this.#blobsById.set(id, output.subarray(start, start + bytes))
      position = start + bytes + 1
    }
  }

  #nameOf(path: string): string | undefined {
    // Git names the working tree by its real path. Links inside it are followed as they were in the commit.
    const real = isInside(this.#top, path) ? path : resolveLinks(resolve(path))
    if (!isInside(this.#top, real) || path.includes('\n')) return undefined
    return relative(this.#top, real).split(sep).join('/')
  }
}

/** Also takes the path of a file that has been deleted since the commit. */
function resolveLinks(path: string): string {
  if (existsSync(path)) return realpathSync.native(path)
  return dirname(path) === path ? path : join(resolveLinks(dirname(path)), basename(path))
}
