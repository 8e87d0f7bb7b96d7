import { basename } from 'node:path'
import { build, type Metafile } from 'esbuild'
import type { UiBuild } from '../platform.ts'

const SCRIPT = 'packages/console/src/ui/main.tsx'
const ICON = 'packages/console/src/ui/icon.svg'

/** Builds the browser's files in memory, from the repository at `root`. */
export async function buildUi(root: string): Promise<{ ui: UiBuild; metafile: Metafile }> {
  const { metafile, outputFiles } = await build({
    absWorkingDir: root,
    entryPoints: [SCRIPT, ICON],
    outdir: 'assets',
    entryNames: '[name]-[hash]',
    loader: { '.svg': 'copy' },
    bundle: true,
    splitting: true,
    format: 'esm',
    target: ['chrome123', 'firefox128', 'safari17.5'],
    jsx: 'automatic',
    jsxImportSource: 'preact',
    minify: true,
    legalComments: 'none',
    write: false,
    metafile: true,
    logLevel: 'warning',
  })
  const [script, main] = Object.entries(metafile.outputs).find(
    ([, { entryPoint }]) => entryPoint === SCRIPT,
  )!
  const stylesheet = basename(main.cssBundle!)
  // The main stylesheet already has the rules of the screens that are loaded on demand.
  const files = outputFiles
    .map(({ path, text }) => [basename(path), text] as const)
    .filter(([name]) => !name.endsWith('.css') || name === stylesheet)
  const ui = {
    files: Object.fromEntries(files),
    script: basename(script),
    preloads: main.imports
      .filter(({ kind }) => kind === 'import-statement')
      .map(({ path }) => basename(path)),
    stylesheet,
    icon: files.find(([name]) => name.endsWith('.svg'))![0],
  }
  return { ui, metafile }
}
