/**
 * Writes the declarations of `samsa/connect` from its sources, as one file. They are committed, because an install from
 * git builds the package without the TypeScript compiler. With `--check`, only reports whether the file is stale.
 */
import { execFileSync } from 'node:child_process'
import { mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { fileURLToPath } from 'node:url'

const ENTRY = 'packages/connect/src/api/public.ts'
const TARGET = 'packages/samsa/types/connect-api.d.ts'
const root = fileURLToPath(new URL('..', import.meta.url))

const GLOBALS = `declare global {
  /** Lets this file compile in a project that has neither Node.js types nor DOM types. */
  interface AbortSignal { readonly aborted: boolean }
}`

function runTool(name: string, args: readonly string[], input = ''): string {
  return execFileSync(join(root, 'node_modules/.bin', name), args, {
    cwd: root,
    input,
    encoding: 'utf8',
  })
}

function buildDeclarations(directory: string): string {
  const flags =
    '--ignoreConfig --declaration --emitDeclarationOnly --noCheck --isolatedDeclarations --module nodenext'
  runTool('tsc', [...flags.split(' '), '--outDir', directory, ENTRY])
  const modules = [...readFileSync(join(root, ENTRY), 'utf8').matchAll(/from '\.\/(.+)\.ts'/g)]
  const parts = modules.map(([, name]) =>
    readFileSync(join(directory, `${name}.d.ts`), 'utf8').replaceAll(
      /^(import .+|export \{\};)\n/gm,
      '',
    ),
  )
  // Without the empty export, a declaration file also exports the types that its sources keep private.
  const text = [
    `// Generated from ${ENTRY} by \`pnpm generate\`. Do not edit.\n`,
    ...parts,
    GLOBALS,
    'export {}\n',
  ].join('\n')
  return runTool('oxfmt', ['--stdin-filepath', TARGET], text)
}

const directory = mkdtempSync(join(tmpdir(), 'samsa-types-'))
try {
  const text = buildDeclarations(directory)
  if (!process.argv.includes('--check')) writeFileSync(join(root, TARGET), text)
  else if (text !== readFileSync(join(root, TARGET), 'utf8')) {
    process.stderr.write(`${TARGET} is stale. Run \`pnpm generate\`.\n`)
    process.exitCode = 1
  }
} finally {
  rmSync(directory, { recursive: true, force: true })
}
