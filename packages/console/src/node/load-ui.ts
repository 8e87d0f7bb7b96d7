import { existsSync } from 'node:fs'
import { readFile } from 'node:fs/promises'
import { fileURLToPath } from 'node:url'
import type { UiBuild } from '../platform.ts'
import { UI_ARCHIVE, unpackUi } from './ui-archive.ts'

/** Reads the browser's files from the bundle's archive or, when Samsa runs from its sources, builds them. */
export async function loadUi(): Promise<UiBuild> {
  const builder = new URL('./build-ui.ts', import.meta.url)
  if (!existsSync(builder)) return unpackUi(await readFile(new URL(UI_ARCHIVE, import.meta.url)))
  const { buildUi } = (await import(builder.href)) as typeof import('./build-ui.ts')
  return (await buildUi(fileURLToPath(new URL('../../../..', import.meta.url)))).ui
}
