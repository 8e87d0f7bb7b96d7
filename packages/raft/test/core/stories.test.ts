import { readdirSync, readFileSync, writeFileSync } from 'node:fs'
import process from 'node:process'
import { expect, test } from 'vitest'
import { runStory } from './support/story/story.ts'

const directory = new URL('stories/', import.meta.url)

for (const name of readdirSync(directory).sort()) {
  const path = new URL(name, directory)
  const written = readFileSync(path, 'utf8')
  const title = written.slice('# '.length, written.indexOf('\n'))
  test(`${title}`, () => {
    const regenerated = runStory(written)
    if (process.env['UPDATE_GOLDEN'] === '1') writeFileSync(path, regenerated)
    else expect(regenerated).toBe(written)
  })
}
