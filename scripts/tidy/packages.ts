import { posix } from 'node:path'
import { linesMatching, type TextFile, type TidyProblem, type TidyRule, type Tree } from './tree.ts'

/** The fields of a package.json that the `pnpm tidy` rules use. */
export interface WorkspaceManifest {
  /** The package's directory, such as `packages/log`. */
  readonly directory: string
  readonly name: string
  /** The `exports` field as written, such as `./inspect` mapped to `./src/inspect/index.ts`. */
  readonly exports: Readonly<Record<string, string>>
  readonly dependencies: Readonly<Record<string, string>>
}

/** Returns the manifests of all workspace packages: `packages/*` and top-level directories with a package.json. */
export function readManifests(tree: Tree): readonly WorkspaceManifest[] {
  return tree.files
    .filter(({ path }) => /^(packages\/)?[^/]+\/package\.json$/.test(path))
    .map(({ path, text }) => {
      const {
        name = '',
        exports = {},
        dependencies = {},
      } = JSON.parse(text) as Partial<WorkspaceManifest>
      return { directory: path.slice(0, -'/package.json'.length), name, exports, dependencies }
    })
}

const readmeLines = { min: 5, max: 80 }

function validatePackage({ directory }: WorkspaceManifest, tree: Tree): TidyProblem[] {
  const problems: TidyProblem[] = []
  const readme = tree.files.find(({ path }) => path === `${directory}/README.md`)
  const lines = readme?.text.trim().split('\n').length ?? 0
  if (lines < readmeLines.min || lines > readmeLines.max) {
    const message = `a package needs a README.md of ${readmeLines.min} to ${readmeLines.max} lines that covers its purpose, entry points and file layout`
    problems.push({ path: `${directory}/README.md`, line: 0, message })
  }
  if (readme !== undefined) problems.push(...validateFolderTable(readme, tree))
  const sources = tree.files.filter(({ path }) => path.startsWith(`${directory}/src/`))
  if (!sources.some(({ text }) => hasCode(text))) {
    problems.push({
      path: directory,
      line: 0,
      message: 'the package has no code: add it together with its first code',
    })
  }
  return problems
}

/**
 * Checks that the folders and source files in the first column of a README's tables exist, in the package or in its
 * `src/`. A README that lists any folder of `src/` must list them all.
 */
function validateFolderTable({ path, text }: TextFile, tree: Tree): TidyProblem[] {
  const directory = posix.dirname(path)
  const src = `${directory}/src`
  const problems: TidyProblem[] = []
  const listed = new Set<string>()
  for (const { line, found: firstCell } of linesMatching(text, /^\| `[^|]+/)) {
    for (const [name] of firstCell.matchAll(/(?<=`)[\w./-]+(\/|\.ts|\.mjs)(?=`)/g)) {
      const existing = [src, directory]
        .map((parent) => `${parent}/${name.replace(/\/$/, '')}`)
        .find((candidate) => tree.paths.has(candidate))
      if (existing !== undefined) listed.add(existing)
      else
        problems.push({ path, line, message: `${name} does not exist: correct or remove its row` })
    }
  }
  const folders = new Set(
    tree.files.flatMap((file) =>
      file.path.startsWith(`${src}/`)
        ? (/^packages\/[^/]+\/src\/[^/]+(?=\/)/.exec(file.path) ?? [])
        : [],
    ),
  )
  if (folders.isDisjointFrom(listed)) return problems
  for (const folder of folders.difference(listed))
    problems.push({
      path,
      line: 0,
      message: `the table of folders needs a row for ${posix.basename(folder)}/`,
    })
  return problems
}

/** An npm install from git builds the package with only the root's `devDependencies`. */
function validateDependencies(
  { dependencies, directory }: WorkspaceManifest,
  tree: Tree,
): TidyProblem[] {
  const root = tree.files.find(({ path }) => path === 'package.json')?.text ?? '{}'
  const { devDependencies = {} } = JSON.parse(root) as { devDependencies?: Record<string, string> }
  return Object.entries(dependencies)
    .filter(([name, range]) => !range.startsWith('workspace:') && devDependencies[name] !== range)
    .map(([name, range]) => ({
      path: `${directory}/package.json`,
      line: 0,
      message: `an npm install from git needs "${name}": "${range}" in the root's devDependencies too`,
    }))
}

/** Whether the source declares anything, apart from comments, imports and re-exports. */
function hasCode(text: string): boolean {
  const bare = text.replaceAll(/\/\*[^]*?\*\/|\/\/.*$/gm, '')
  return /^\s*(export\s+)?(abstract\s+)?(async\s+)?(const|function|class|interface|type|declare)\s/m.test(
    bare,
  )
}

export const packageRule: TidyRule = {
  name: 'packages',
  check: (tree) =>
    readManifests(tree)
      .filter(({ directory }) => directory.startsWith('packages/'))
      .flatMap((manifest) => [
        ...validatePackage(manifest, tree),
        ...validateDependencies(manifest, tree),
      ]),
}
