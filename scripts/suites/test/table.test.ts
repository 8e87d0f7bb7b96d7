import { existsSync, globSync, readdirSync } from 'node:fs'
import { join } from 'node:path'
import { fileURLToPath } from 'node:url'
import { expect, test } from 'vitest'
import { groupFiles } from '../../test/stages.ts'
import { listParts } from '../parts.ts'
import { planRun } from '../plan.ts'
import { suites } from '../suites.table.ts'

const repository = fileURLToPath(new URL('../../..', import.meta.url))

test('each package is covered by a suite, and suites name only packages that exist', () => {
  const covered = new Set(suites.flatMap(({ packages }) => packages))
  expect([...covered].sort()).toEqual(readdirSync(join(repository, 'packages')).sort())
})

test('the scripts and paths that suites name exist', () => {
  const scripts = suites.flatMap(({ command }) => command.match(/\S+\.ts\b/g) ?? [])
  expect(scripts.filter((script) => !existsSync(join(repository, script)))).toEqual([])
  const paths = suites.flatMap((suite) => suite.paths)
  expect(paths.filter((path) => globSync(`${path}*`, { cwd: repository }).length === 0)).toEqual([])
})

test('every test file belongs to a group or a suite', () => {
  const options = { cwd: repository, exclude: ['**/node_modules'] }
  const globs = [...Object.values(groupFiles), ...suites.flatMap(({ files = [] }) => files)]
  const covered = new Set(globSync(globs, options))
  const all = globSync('{bench,packages,scripts,test}/**/*.test.ts', options)
  expect(all.filter((file) => !covered.has(file))).toEqual([])
})

test('the parts that CI always runs exist', { tags: 'slow' }, () => {
  for (const suite of suites) {
    if (typeof suite.always !== 'object') continue
    const names = listParts(suite, repository).map(({ name }) => name)
    expect(names).toEqual(expect.arrayContaining([...suite.always]))
  }
})

test('CI runs every simulation, with seeds that follow from the commit', () => {
  for (const { name, always, size } of suites.filter((suite) => suite.name.startsWith('sim-')))
    expect([name, always, size]).toEqual([name, true, expect.stringMatching(/^--seed \d+ /)])
})

test('for every change, CI runs a real cluster and third-party clients with network threads', () => {
  const threaded = suites.filter(({ command }) => command.startsWith('SAMSA_TEST_NETWORK_THREADS='))
  const parts = threaded.flatMap((suite) => listParts(suite, repository))
  expect(planRun(parts, [], 0).required.map(({ name, suite }) => name || suite.name)).toEqual([
    'test/compat/clients.test.ts',
    'threads-failover',
  ])
})

test('changed test files come first, then the suites take turns, and other seeds reach other parts', () => {
  const parts = ['a', 'b'].flatMap((name) => {
    const suite = {
      name,
      description: '',
      command: '',
      kind: 'real',
      packages: ['log'],
      paths: [name],
    } as const
    return [1, 2, 3].map((number) => ({ suite, name: `${name}${number}` }))
  })
  const order = (seed: number, ...changed: string[]): string =>
    planRun(parts, ['packages/log/src/a.ts', ...changed], seed)
      .optional.map(({ name }) => name)
      .join(' ')
  expect(order(0)).toBe('a1 b1 a2 b2 a3 b3')
  expect(order(1)).toBe('b2 a2 b3 a3 b1 a1')
  expect(order(0, 'b3')).toBe('b3 a1 b1 a2 b2 a3')
})

test('the planted bugs of a package must run if its source or its tests have changed', () => {
  const parts = listParts(
    suites.find(({ name }) => name === 'mutants')!,
    repository,
  )
  const changed = ['packages/connect/src/a.ts', 'packages/raft/test/a.test.ts', 'docs/log.md']
  const { changedFolders, optional } = planRun(parts, changed, 0)
  expect(changedFolders.map(({ name }) => name).sort()).toEqual([
    'packages/connect',
    'packages/raft',
  ])
  expect(optional).toEqual([])
})
