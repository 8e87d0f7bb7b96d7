import { existsSync } from 'node:fs'
import { join } from 'node:path'
import { expect, test } from 'vitest'
import { range } from '../kafka/clients.ts'
import { PUBLISHED_LOADS, UNPUBLISHED_LOADS } from '../loads/targets/published.ts'
import {
  measure,
  type Measurement,
  requirePeer,
  session,
  type Side,
  startSides,
} from '../runner/measure.ts'
import { defineOptions, describeOptions, parseOptions, selectByName } from '../runner/options.ts'
import { BEFORE, type Result, Results } from '../runner/results.ts'
import { afterSuccess, createDirectory, defer, own, runTool, withScope } from '../runner/scope.ts'
import { tabulateForManual, tabulateTargets } from '../runner/tables.ts'
import { chooseVariant, samsaOptions } from '../sides/samsa-program.ts'
import { joinCells, resetSession, script } from './scripted.ts'

resetSession()

/** Measures one figure on sides that return the given values. `calls` gets the name of each side that runs. */
function measureValues(
  values: Record<string, readonly number[]>,
  more: Partial<Measurement<Side>> = {},
  calls: string[] = [],
): Promise<Result> {
  return measure<Side>({
    name: 'Load',
    sides: Object.keys(values).map((name) => ({ name })),
    load({ name }) {
      const next = script(values[name]!)
      return async () => {
        calls.push(name)
        return { 'MB/s': next() }
      }
    },
    ...more,
  })
}

test('every second round is reversed, so that neighbors are measured back to back', async () => {
  const calls: string[] = []
  await measureValues({ a: [1], b: [1], c: [1] }, {}, calls)
  expect(calls.join('')).toBe('abccbaabc')
})

test('a recorded table has the medians and the interval, without the warm-up rounds', async () => {
  const result = await measureValues(
    { Samsa: [1, 100, 40, 120], Other: [1, 50, 40, 60] },
    { plan: { warmRounds: 1 } },
  )
  expect(joinCells(tabulateForManual([result], 'Ours', 'Theirs'))).toEqual([
    'Measurement | Ours | Theirs | Ratio',
    'Load, MB/s | 100 | 50 | 1.587 (0.5874–4.29) [1–2]',
  ])
})

test.for([
  [
    { Other: [50] },
    [
      'Load, MB/s | 100 | 50 | 2 (2–2)',
      'Samsa before ÷ Other: Load, MB/s | 25 | 50 | 0.5 (0.5–0.5)',
    ],
  ],
  [{}, ['Load, MB/s | 100 |  | ', 'Samsa before: Load, MB/s | 25 |  | ']],
] as const)(
  'an earlier build beside %o has rows of its own in a recorded table',
  async ([others, rows]) => {
    const result = await measureValues({ Samsa: [100], [BEFORE]: [25], ...others })
    expect(joinCells(tabulateForManual([result], 'Ours', 'Theirs')).slice(1)).toEqual([
      ...rows,
      'Samsa ÷ Samsa before: Load, MB/s | 100 | 25 | 4 (4–4)',
    ])
  },
)

test('a recorded table says if a side did not become steady, so that the manual leaves its load out', async () => {
  const plan = { warmSeconds: 6, warmSecondsMax: 8 }
  const result = await measureValues(
    { Samsa: [100], Other: range(20).map((at) => 2 ** at) },
    { plan },
  )
  expect(tabulateForManual([result], 'Ours', 'Theirs')[1]).toEqual([
    'Load, warm-up',
    '6 s, steady',
    '8 s, not steady',
    '',
  ])
})

test('sides that are measured one after the other are compared round by round', async () => {
  await measureValues({ Samsa: [2, 4, 8] }, { targets: { 'MB/s': ['≥ 3×', '≤ 4'] } })
  const result = await measureValues({ Other: [1, 2, 4] }, { targets: { 'MB/s': ['≥ 3×', '≤ 4'] } })
  expect(joinCells(tabulateTargets([result])).slice(1)).toEqual([
    'Load, MB/s | Samsa ÷ Other | 2 (2–2) | ≥ 3× | missed',
    'Load, MB/s | Samsa | 4 | ≤ 4 | met',
  ])
})

test('a side is skipped with the reason if its peer is missing or --side excludes it, but another failure ends the run', async () => {
  session.sidePattern = 'samsa|peer'
  const sides = await startSides({
    Samsa: () => ({}),
    Peer: () => requirePeer<object>(Promise.reject(new Error('install Go'))),
    Other: () => ({}),
  })
  expect(sides).toEqual([{ name: 'Samsa' }])
  expect([...session.skipped]).toEqual(['Peer: install Go', 'Other: --side excludes it'])
  await expect(
    startSides({ Samsa: () => Promise.reject<object>(new Error('crashed')) }),
  ).rejects.toThrow('crashed')
})

test.for([
  ['succeeds', ['third', 'second', 'first']],
  ['fails', ['third', 'first']],
] as const)(
  'a scope that %s cleans up in reverse order, also after a clean-up has failed',
  async ([outcome, expected]) => {
    const ended: string[] = []
    let directory = ''
    const scope = withScope(async () => {
      directory = createDirectory()
      await own(
        () => 'first',
        (name) => ended.push(name),
      )
      afterSuccess(() => ended.push('second'))
      defer(() => Promise.reject(new Error('already gone')))
      defer(() => ended.push('third'))
      if (outcome === 'fails') throw new Error(outcome)
      return outcome
    })
    expect(await scope.catch((error: Error) => error.message)).toBe(outcome)
    expect(ended).toEqual(expected)
    expect(existsSync(directory)).toBe(false)
  },
)

test('Ctrl-C ends every scope, and stops a side that is still starting', async () => {
  const program = `const { defer, interrupt, own, withScope } = await import(process.argv[1])
    const started = Promise.withResolvers()
    defer(() => console.log('outer'))
    void withScope(() => own(() => started.promise, console.log)).then(() => console.log('the run went on'))
    void interrupt(0)
    started.resolve('side')`
  const scope = join(import.meta.dirname, '../runner/scope.ts')
  expect(await runTool(process.execPath, ['--input-type=module', '--eval', program, scope])).toBe(
    'side\nouter',
  )
})

test('options get their types from their defaults, and are validated', () => {
  const options = defineOptions({
    warmSeconds: [6, 'warm-up', 0],
    sizes: [[1, 2], 'sizes'],
    codec: ['none', 'codec', ['none', 'lz4']],
    override: [[] as string[], 'settings'],
  })
  expect(
    parseOptions(
      [options],
      ['load', '--warm-seconds=0', '--sizes', '3,4', '-o', 'a=1,2', '-o', 'b=2'],
    ),
  ).toEqual(['load'])
  expect(options).toEqual({
    warmSeconds: 0,
    sizes: [3, 4],
    codec: 'none',
    override: ['a=1,2', 'b=2'],
  })
  expect(() => parseOptions([options], ['--warm-seconds', 'long'])).toThrow(
    '--warm-seconds must be a number',
  )
  expect(() => parseOptions([options], ['--sizes', '1,0'])).toThrow(
    '--sizes must be a number of at least 1, got 0',
  )
  expect(() => parseOptions([options], ['--codec', 'zip'])).toThrow(
    '--codec must be one of none, lz4',
  )
  expect(describeOptions([options])[2]).toMatch(/--codec X +codec: none, lz4 \(none\)$/)
})

test('--load selects loads by name, and lists them if none matches', () => {
  expect(selectByName('--load', 'p1$', [...PUBLISHED_LOADS, ...UNPUBLISHED_LOADS])).toMatchObject([
    { name: 'produce 1KiB p1' },
  ])
  expect(() => selectByName('--load', 'gzip', [{ name: 'one' }, { name: 'two' }])).toThrow(
    '--load gzip matches none of: one, two',
  )
})

test("the options that choose Samsa's build are separated from the benchmark's own", () => {
  const others = defineOptions({ rounds: [3, 'rounds'] })
  const parse = (args: string): string[] => parseOptions([others, samsaOptions], args.split(' '))
  expect(
    parse('load --rounds 2 --tarball a.tgz -o k=v --commit=abc --without-native topics'),
  ).toEqual(['load', 'topics'])
  expect([chooseVariant(), samsaOptions.tarball, samsaOptions.commit, others.rounds]).toEqual([
    'without native packages',
    'a.tgz',
    'abc',
    2,
  ])
  parse('load')
  expect(chooseVariant()).toBe('as installed')
  parse('--sources --tarball a.tgz')
  expect(chooseVariant).toThrow('cannot be combined')
  expect(() => parse('--tarball')).toThrow('argument missing')
})

test('a run continues from its file only with the same package and options', () =>
  withScope(async () => {
    const path = join(createDirectory(), 'run.json')
    const setup = { commit: 'abc', before: undefined, seconds: 6 }
    const open = (changes: object = {}): Results => {
      const results = new Results()
      results.continueFrom(path, { ...setup, ...changes })
      return results
    }
    const result = await measureValues({ Samsa: [1] })
    open().add(result)
    expect([...open().byName]).toEqual([['Load', result]])
    for (const other of [{ commit: 'def' }, { seconds: 2 }])
      expect(() => open(other)).toThrow('other packages or options')
  }))
