import { globSync, readFileSync } from 'node:fs'
import { join } from 'node:path'

export const ARCHITECTURE_PAGE = 'docs/ARCHITECTURE.md'

/** Matches an import or re-export of a workspace package. It captures `type` if that is present, and the package. */
const IMPORT =
  /(?:^(?:import|export) (type )?(?:\{[^}]*\}|\*.*) from |\bimport\(\s*)'@samsa\/([a-z-]+)/gm

/** Matches a row of the table of packages. It captures all but the last cell, and the package. */
const PACKAGE_ROW = /^(\| \[([a-z-]+)\]\(\.\.\/packages\/.*\|)[^|\n]*\|$/gm

/** Lists the workspace packages that the sources in `directory` import, except `base`, which all packages import. */
function listImports(directory: string): string {
  const imports = globSync('**/*.ts', { cwd: directory })
    .flatMap((file) => [...readFileSync(join(directory, file), 'utf8').matchAll(IMPORT)])
    .map(([, type, name]) => ({ name: name!, isType: type !== undefined }))
    .filter(({ name }) => name !== 'base')
  return [...Map.groupBy(imports, ({ name }) => name)]
    .map(([name, uses]): string => (uses.every(({ isType }) => isType) ? `${name} (types)` : name))
    .toSorted()
    .join(', ')
}

/** Fills the column "imports" of the architecture page from the sources. `packages` is the path of packages/. */
export function withPackageImports(page: string, packages: string): string {
  return page.replaceAll(
    PACKAGE_ROW,
    (_, cells: string, name: string) => `${cells} ${listImports(join(packages, name, 'src'))} |`,
  )
}
