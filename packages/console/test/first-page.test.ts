import { gzipSync } from 'node:zlib'
import { fileURLToPath } from 'node:url'
import { expect, test } from 'vitest'
import { buildUi } from '../src/node/build-ui.ts'

test('any first page is at most 60 KB gzipped', async () => {
  const { metafile, ui } = await buildUi(fileURLToPath(new URL('../../..', import.meta.url)))
  const withImports = (path: string): string[] => [
    path,
    ...metafile.outputs[path]!.imports.filter(({ kind }) => kind === 'import-statement').flatMap(
      (each) => withImports(each.path),
    ),
  ]
  const frame = [ui.script, ui.stylesheet, ui.icon].map((name) => `assets/${name}`)
  for (const screen of Object.keys(metafile.outputs).filter((path) => path.endsWith('.js'))) {
    const texts = [...new Set([...frame, screen].flatMap(withImports))].map(
      (path) => ui.files[path.slice('assets/'.length)]!,
    )
    expect(
      texts.reduce((sum, text) => sum + gzipSync(text).length, 0),
      screen,
    ).toBeLessThan(60_000)
  }
})
