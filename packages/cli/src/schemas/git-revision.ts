import { spawnSync } from 'node:child_process'
import { existsSync, realpathSync } from 'node:fs'
import { basename, dirname, isAbsolute, join, relative, resolve, sep } from 'node:path'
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

/** The files of one commit, by the paths that they would have in the working tree. Nothing is checked out. */
export class GitRevision implements FileAccess {
  readonly #top: string
  readonly #commit: string

  /** Opens a revision of the repository that has `file`. Throws `CommandError`. */
  constructor(file: string, revision: string) {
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
    return decodeTextFile(readGit(this.#top, ['cat-file', 'blob', id]))
  }

  async isFile(path: string): Promise<boolean> {
    return this.#find(path, 'blob') !== undefined
  }

  async listFolder(path: string): Promise<readonly string[]> {
    const id = this.#find(path, 'tree')
    if (id === undefined) return []
    return readGit(this.#top, ['ls-tree', '-z', '--name-only', id])
      .toString()
      .split('\0')
      .slice(0, -1)
  }

  /** False also for a folder outside the repository, in a submodule, or with installed dependencies. */
  hasFolder(path: string): boolean {
    return this.#find(path, 'tree') !== undefined
  }

  #find(path: string, type: 'blob' | 'tree'): string | undefined {
    // Git names the working tree by its real path. Links inside it are followed as they were in the commit.
    const real = isInside(this.#top, path) ? path : resolveLinks(resolve(path))
    if (!isInside(this.#top, real) || path.includes('\n')) return undefined
    const name = `${this.#commit}:${relative(this.#top, real).split(sep).join('/')}\n`
    const line = readGit(this.#top, ['cat-file', '--batch-check', '--follow-symlinks'], name)
    const [, id, found] = /^([\da-f]+) (\w+) \d+\n/.exec(line.toString()) ?? []
    return found === type ? id : undefined
  }
}

/** Also takes the path of a file that has been deleted since the commit. */
function resolveLinks(path: string): string {
  if (existsSync(path)) return realpathSync.native(path)
  return dirname(path) === path ? path : join(resolveLinks(dirname(path)), basename(path))
}
