import { globSync, readFileSync } from 'node:fs'
import { join } from 'node:path'
import { expect, test } from 'vitest'
import { SAMSA_VERSION } from '../src/versions.ts'

const repository = join(import.meta.dirname, '../../..')

function readVersion(path: string): unknown {
  return (JSON.parse(readFileSync(join(repository, path), 'utf8')) as { version?: string }).version
}

test('every package.json of the workspace has the version that Samsa reports', () => {
  const paths = globSync(['package.json', '{bench,scripts,test,packages/*}/package.json'], {
    cwd: repository,
  })
  expect(paths).toContain(join('packages', 'samsa', 'package.json'))
  expect(paths.filter((path) => readVersion(path) !== SAMSA_VERSION)).toEqual([])
})
