import { posix } from 'node:path'
import type { LintRule } from './oxlint.ts'
import { thirdPartyClients, importRows, type ImportRow } from './import-rows.ts'

/** An AST node that imports a module, reduced to the fields that this rule reads. */
interface ImportNode {
  readonly type: string
  readonly importKind?: string
  readonly exportKind?: string
  readonly source?: { readonly type: string; readonly value?: unknown } | null
  readonly expression?: { readonly type: string; readonly value?: unknown }
}

/** Returns the package or top-level directory that contains `path`. Imports between these must use package names. */
function unitOf(path: string): string {
  return /^packages\/[^/]+\//.exec(path)?.[0] ?? /^[^/]+\//.exec(path)?.[0] ?? ''
}

function isTypeOnly(node: ImportNode): boolean {
  return node.type === 'TSImportType' || (node.importKind ?? node.exportKind) === 'type'
}

function validateRelativeImport(file: string, source: string, row: ImportRow, types: boolean) {
  const target = posix.join(posix.dirname(file), source)
  if (unitOf(target) !== unitOf(file) && row.within?.test(target) !== true) {
    return `${file} imports from another package by path (${source}). Import the package by name, or a subpath that its package.json exports.`
  }
  const within = types ? (row.withinTypes ?? row.within) : row.within
  if (within === undefined || within.test(target)) return undefined
  return `${file} may not import ${source}: relative imports must stay within ${within.source}.`
}

function validateModuleImport(file: string, source: string, row: ImportRow, types: boolean) {
  if (/^@samsa\/[^/]+\/(src|test)(\/|$)/.test(source)) {
    return `${source} is internal to another package. Import the package by name, or a subpath that its package.json exports.`
  }
  if (row.may.test(source) || (types && row.mayTypes?.test(source) === true)) return undefined
  if (row.mayTypes?.test(source) === true) {
    return `${file} may import only types from ${source}: write "import type".`
  }
  if (thirdPartyClients.test(source)) {
    return (
      `${file} may not import ${source}: third-party clients are allowed only under a test directory (for ` +
      'benchmark comparisons, bench/micro/test/).'
    )
  }
  const hint = source.startsWith('node:') ? 'Use a door (an injected I/O interface) instead. ' : ''
  return `${file} may not import ${source}. ${hint}See scripts/lint/import-rows.ts for the imports allowed in this file.`
}

/**
 * Enforces the import allow-list on `import`, `export … from`, `import()`, `import('…')` in types and `import x =
 * require()`. A computed module name cannot be checked, so it is rejected unless the file may import anything.
 */
export const importsRule: LintRule = {
  create(context) {
    const file = context.filename.slice(context.cwd.length + 1).replaceAll('\\', '/')
    const row = importRows.find(({ files }) => files.test(file))

    function check(node: ImportNode): void {
      const named = node.source ?? node.expression
      if (row === undefined || named === null || named === undefined) return
      const source = named.value
      const violation =
        typeof source === 'string'
          ? (source.startsWith('.') ? validateRelativeImport : validateModuleImport)(
              file,
              source,
              row,
              isTypeOnly(node),
            )
          : validateModuleImport(file, 'a module whose name is computed', row, false)
      if (violation !== undefined) context.report({ node, message: violation })
    }

    return {
      Program(node) {
        if (row !== undefined) return
        const message = `No row of scripts/lint/import-rows.ts covers ${file}. Add a row that lists its allowed imports.`
        context.report({ node, message })
      },
      ImportDeclaration: check,
      ExportNamedDeclaration: check,
      ExportAllDeclaration: check,
      ImportExpression: check,
      TSImportType: check,
      TSExternalModuleReference: check,
    }
  },
}
