import { readdirSync, readFileSync } from 'node:fs'
import { join } from 'node:path'

/** A text file of the repository. `path` is relative to the root, with `/` as the separator. */
export interface TextFile {
  readonly path: string
  readonly text: string
}

/** The working tree that the `pnpm tidy` rules check, without dependencies and build output. */
export interface Tree {
  readonly root: string
  /** The paths of all files and directories. */
  readonly paths: ReadonlySet<string>
  readonly files: readonly TextFile[]
}

export interface TidyProblem {
  readonly path: string
  /** 1-based line number; 0 refers to the whole file. */
  readonly line: number
  readonly message: string
}

/** One check that `pnpm tidy` runs. Its result depends only on the repository's files, which it may read or import. */
export interface TidyRule {
  readonly name: string
  check(tree: Tree): readonly TidyProblem[] | Promise<readonly TidyProblem[]>
}

const ignoredDirectories = new Set([
  '.git',
  '.samsa',
  'node_modules',
  '.tsbuild',
  '.cache',
  'dist',
  'coverage',
])
const textFileBytesMax = 8 * 1024 * 1024

export function readTree(root: string): Tree {
  const paths = new Set<string>()
  const files: TextFile[] = []

  function walk(directory: string): void {
    for (const entry of readdirSync(join(root, directory), { withFileTypes: true })) {
      if (ignoredDirectories.has(entry.name)) continue
      const path = directory === '' ? entry.name : `${directory}/${entry.name}`
      paths.add(path)
      if (entry.isDirectory()) walk(path)
      else if (entry.isFile()) readText(path)
    }
  }

  function readText(path: string): void {
    const bytes = readFileSync(join(root, path))
    if (bytes.length > textFileBytesMax || bytes.subarray(0, 8192).includes(0)) return
    files.push({ path, text: bytes.toString('utf8') })
  }

  walk('')
  return { root, paths, files }
}

/** Yields the line number and the matched text for each line that matches `pattern`. */
export function* linesMatching(
  text: string,
  pattern: RegExp,
): Generator<{ readonly line: number; readonly found: string }> {
  let line = 0
  for (const content of text.split('\n')) {
    line++
    const found = pattern.exec(content)?.[0]
    if (found !== undefined) yield { line, found: found.trim() }
  }
}
