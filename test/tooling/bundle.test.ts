// @module-tag slow
import { spawn, spawnSync } from 'node:child_process'
import { once } from 'node:events'
import {
  cpSync,
  existsSync,
  globSync,
  mkdirSync,
  readdirSync,
  readFileSync,
  rmSync,
  statSync,
  symlinkSync,
  utimesSync,
  writeFileSync,
} from 'node:fs'
import { join } from 'node:path'
import { afterEach, beforeEach, expect, test, vi } from 'vitest'
import { plantFiles, repository, type Planted } from './support/planted-tree.ts'

const main = `import { greeting } from './greeting.ts'
process.stdout.write(JSON.stringify([greeting, ...process.argv.slice(2)]))
`

interface Start {
  readonly output: unknown
  /** Whether starting the CLI rebuilt its bundle. */
  readonly isBundled: boolean
}

let planted: Planted

function path(name: string): string {
  return join(planted.root, name)
}

function start(...args: readonly string[]): Start {
  const before = listBuilds()
  const { stdout, stderr } = spawnSync('node', [path('packages/cli/bin/start.mjs'), ...args])
  const isBundled = listBuilds() !== before
  expect(stderr.toString()).toMatch(isBundled ? /^Building Samsa.+\n$/ : /^$/)
  return { output: JSON.parse(stdout.toString()), isBundled }
}

/** Returns a text that changes whenever a script is written. */
function listBuilds(): string {
  return globSync(path('packages/cli/dist/*.cjs'))
    .map((file) => statSync(file).ctimeMs)
    .join()
}

/** Returns the time when the bundle was renamed into place, or undefined if there is no bundle. */
function bundledMs(): number | undefined {
  return statSync(path('packages/cli/dist/samsa.cjs'), { throwIfNoEntry: false })?.ctimeMs
}

function touch(name: string, modified: Date = new Date()): void {
  utimesSync(path(name), modified, modified)
}

beforeEach(() => {
  planted = plantFiles({
    'packages/cli/package.json': '{"type": "module"}',
    'packages/cli/src/main.ts': main,
    'packages/cli/src/greeting.ts': "export const greeting: string = 'one'\n",
    'packages/cli/src/unused.ts': "export const unused: string = 'two'\n",
    'packages/broker/package.json': '{"type": "module"}',
    'packages/broker/src/node/compute-worker.ts': "export const served: string = 'tasks'\n",
    'packages/broker/src/node/writer-worker.ts': "export const served: string = 'files'\n",
    'packages/broker/src/node/network-worker.ts': "export const served: string = 'sockets'\n",
    'packages/cli/src/scripts/launcher.ts': "import '../main.ts'\n",
    'packages/cli/src/scripts/commands.ts': '',
    'packages/cli/src/container/choose-command.ts': 'export const chooseCommand = () => []\n',
    'packages/cli/src/scripts/node.ts': '',
    'packages/cli/src/scripts/service.ts': '',
    'packages/cli/src/scripts/tier.ts': '',
    'packages/cli/src/scripts/connectors.ts': '',
    'packages/console/package.json': '{"type": "module"}',
    'packages/console/src/node/search-worker.ts': '',
    'packages/console/src/ui/main.tsx': "import './main.css'\n",
    'packages/console/src/ui/main.css': 'body { margin: 0 }\n',
    'packages/console/src/ui/icon.svg': '<svg/>',
    'packages/manual/src/node/load-manual.ts': 'export const loadManual = () => ({})\n',
    'packages/registry/package.json': '{"type": "module"}',
    'packages/registry/src/node/schema-worker.ts': '',
    'packages/samsa/package.json': '{"type": "module"}',
    'packages/samsa/src/fault-test/index.ts': '',
    'packages/remote/package.json': '{"type": "module"}',
    'packages/remote/src/node/index.ts': '',
    'packages/remote/src/node/remote-worker.ts': '',
    'packages/object-store/package.json': '{"type": "module"}',
    'packages/object-store/src/libraries/aws-worker.ts': '',
    'packages/object-store/src/libraries/azure-worker.ts': '',
    'packages/object-store/src/libraries/google-worker.ts': '',
    'packages/object-store/src/s3/aws-identity.ts': '',
    'packages/serde/package.json': '{"type": "module"}',
    'packages/serde/src/text.ts': '',
    'pnpm-lock.yaml': '',
    'package.json': '{"type": "module"}',
  })
  cpSync(join(repository, 'packages/cli/bin'), path('packages/cli/bin'), { recursive: true })
  mkdirSync(path('scripts'))
  const imported = globSync(
    ['packages/cli/src/*.table.ts', 'packages/console/src/node/{build-ui,ui-archive}.ts'],
    { cwd: repository },
  )
  for (const name of ['scripts/bundle.ts', 'scripts/bundle', ...imported]) {
    cpSync(join(repository, name), path(name), { recursive: true })
  }
  mkdirSync(path('node_modules'))
  symlinkSync(join(repository, 'node_modules/esbuild'), path('node_modules/esbuild'))
})

afterEach(() => planted.remove())

test('the first start builds the bundle, and the next start reuses it', () => {
  expect(start('dev')).toEqual({ output: ['one', 'dev'], isBundled: true })
  expect(start('dev')).toEqual({ output: ['one', 'dev'], isBundled: false })
})

test('dev builds only the scripts of the node and of its services, and another command builds all', () => {
  const names = ['node', 'connect', 'connectors', 'exporter', 'bridge', 'schemas', 'operator']
  const listAfter = (...args: readonly string[]): readonly string[] => {
    start(...args)
    return names.filter((name) => existsSync(path(`packages/cli/dist/${name}.cjs`)))
  }
  expect(listAfter('dev')).toEqual(['node'])
  expect(listAfter('dev', '--with', 'connect')).toEqual(['node', 'connect', 'connectors'])
  expect(listAfter('dev', '--with=exporter, bridge,mistyped')).toEqual(names.slice(0, -1))
  expect(listAfter('status')).toEqual(names)
})

test('a changed connector triggers a rebuild only for a start with Connect', () => {
  start('status')
  expect(start('dev', '--with', 'connect').isBundled).toBe(false)
  touch('packages/cli/src/scripts/connectors.ts')
  expect(start('dev').isBundled).toBe(false)
  expect(start('dev', '--with', 'connect').isBundled).toBe(true)
})

test('a changed source triggers a rebuild, but a file outside the bundle does not', () => {
  start('dev')
  touch('packages/cli/src/unused.ts')
  expect(start('dev').isBundled).toBe(false)
  writeFileSync(path('packages/cli/src/greeting.ts'), "export const greeting: string = 'three'\n")
  touch('packages/cli/src/greeting.ts')
  expect(start('dev')).toEqual({ output: ['three', 'dev'], isBundled: true })
})

test('a source with an mtime in the past or the future triggers one rebuild', () => {
  start('dev')
  for (const modified of [new Date(0), new Date(Date.now() + 3_600_000)]) {
    touch('packages/cli/src/greeting.ts', modified)
    expect([start('dev').isBundled, start('dev').isBundled]).toEqual([true, false])
  }
})

test.each([
  ['packages/cli/bin/start.mjs', 'npx -y pnpm@12 start'],
  ['packages/samsa/bin/prepare-package.mjs', 'npx -y pnpm@12 pack:samsa'],
])('without dependencies, %s says what to run', (script, advice) => {
  cpSync(join(repository, script), path(script))
  rmSync(path('node_modules'), { recursive: true })
  const { status, stderr } = spawnSync('node', [path(script)])
  expect(status).toBe(1)
  expect(stderr.toString()).toContain(advice)
})

test('the bundle exists at every moment of a rebuild, so concurrent starts always find one', () => {
  start('dev')
  const before = bundledMs()
  const child = spawn('node', [path('scripts/bundle.ts')], { stdio: 'ignore' })
  const deadlineMs = performance.now() + 120_000
  let seen = before
  // Poll in a busy loop, because a faulty rebuild would leave the bundle missing for less than a millisecond.
  while (seen === before && performance.now() < deadlineMs) seen = bundledMs()
  expect(seen).toBeGreaterThan(before!)
  return once(child, 'close')
})

test('worker scripts are written next to the bundle, and changing them triggers a rebuild', () => {
  start('dev')
  expect(readFileSync(path('packages/cli/dist/compute-worker.cjs'), 'utf8')).toContain('tasks')
  expect(readFileSync(path('packages/cli/dist/network-worker.cjs'), 'utf8')).toContain('sockets')
  touch('packages/broker/src/node/compute-worker.ts')
  expect(start('dev').isBundled).toBe(true)
})

test('a changed lockfile or a deleted source triggers a rebuild', () => {
  start('dev')
  touch('pnpm-lock.yaml')
  expect(start('dev').isBundled).toBe(true)
  rmSync(path('packages/cli/src/greeting.ts'))
  writeFileSync(
    path('packages/cli/src/main.ts'),
    main.replace('greeting.ts', 'unused.ts').replaceAll('greeting', 'unused'),
  )
  expect(start('dev')).toEqual({ output: ['two', 'dev'], isBundled: true })
})

test("arguments are passed unchanged, except for the package manager's -- separator", () => {
  expect(start('dev', '--', '--port', '0').output).toEqual(['one', 'dev', '--port', '0'])
  expect(start('dev', '-o', 'a=b', '--', 'c').output).toEqual([
    'one',
    'dev',
    '-o',
    'a=b',
    '--',
    'c',
  ])
})

test('the bundle has a source map that points to the sources', () => {
  start('dev')
  const map = JSON.parse(readFileSync(path('packages/cli/dist/samsa.cjs.map'), 'utf8')) as {
    sources: readonly string[]
  }
  expect(map.sources).toContain('../src/main.ts')
})

test('a syntax error is reported, and the stale bundle is not started', () => {
  start('dev')
  writeFileSync(path('packages/cli/src/greeting.ts'), 'export const = 1\n')
  touch('packages/cli/src/greeting.ts')
  const { status, stdout, stderr } = spawnSync('node', [path('packages/cli/bin/start.mjs'), 'dev'])
  expect(status).toBe(1)
  expect(stdout.toString()).toBe('')
  expect(stderr.toString()).toMatch(/greeting\.ts:1/)
})

test('the bundle runs in strict mode, like its sources', () => {
  const strict = 'function isStrict(this: unknown): boolean { return this === undefined }'
  const say = 'process.stdout.write(String(isStrict()))'
  writeFileSync(path('packages/cli/src/main.ts'), `${strict}\n${say}\n`)
  expect(start('dev').output).toBe(true)
})

test('the code cache of a killed run is kept, and is used only for the same bundle', async () => {
  const lasting = `${main}if (process.argv[3] === 'on') setInterval(() => {}, 1000)\n`
  writeFileSync(path('packages/cli/src/main.ts'), lasting)
  const args = [path('packages/cli/bin/start.mjs'), 'dev', 'on']
  const child = spawn('node', args, { stdio: 'ignore' })
  const ended = once(child, 'close')
  const isKept = (): string | undefined =>
    globSync(path('node_modules/.cache/samsa-code/*/dev')).at(0)
  let code = ''
  try {
    code = (await vi.waitUntil(isKept, 20_000)) ?? ''
  } finally {
    child.kill('SIGKILL')
    await ended
  }
  expect(start('dev')).toEqual({ output: ['one', 'dev'], isBundled: false })
  const damaged = readFileSync(code)
  damaged.fill(0, damaged.length / 2)
  for (const contents of [damaged, '']) {
    writeFileSync(code, contents)
    expect(start('dev').output).toEqual(['one', 'dev'])
  }
  // Edit the source without changing its length. V8 checks only the length before it accepts cached code, so it
  // would not notice this edit by itself.
  writeFileSync(path('packages/cli/src/greeting.ts'), "export const greeting: string = 'two'\n")
  touch('packages/cli/src/greeting.ts')
  expect(start('dev')).toEqual({ output: ['two', 'dev'], isBundled: true })
})

test("printing a command's help does not create that command's code cache", () => {
  start('dev', '--help')
  start('dev', '-h')
  expect(globSync(path('node_modules/.cache/samsa-code/*/dev'))).toEqual([])
})

test('a lazily loaded module has no key of its own, and its errors map to the source', () => {
  const say = 'console.log(JSON.stringify(greeting))'
  writeFileSync(
    path('packages/cli/src/main.ts'),
    `void import('./greeting.ts').then(({ greeting }) => ${say})\n`,
  )
  writeFileSync(
    path('packages/cli/src/greeting.ts'),
    '\nexport const greeting = new Error().stack\n',
  )
  const args = ['--enable-source-maps', path('packages/cli/bin/start.mjs'), 'dev']
  expect(spawnSync('node', args).stdout.toString()).toContain('src/greeting.ts:2:25')
  expect(readFileSync(path('packages/cli/dist/samsa.cjs'), 'utf8')).not.toMatch(/__esm\(\s*\{\s*"/)
})

test('a compressed bundle runs with its compressed code cache, as in the container image', () => {
  start('dev')
  const files = [
    path('packages/cli/dist/samsa.cjs'),
    ...globSync(path('node_modules/.cache/samsa-code/*/dev')),
  ]
  spawnSync('node', [path('scripts/bundle/compress.ts'), ...files])
  const launcher = `import { runBundle } from './packages/cli/bin/run-bundle.mjs'
import { prepare } from './packages/cli/bin/prepare.mjs'
prepare()
runBundle(${JSON.stringify(files[0])}, [${JSON.stringify(path('node_modules/.cache/samsa-code'))}])`
  writeFileSync(path('launcher.mjs'), launcher)
  const { stdout } = spawnSync('node', [path('launcher.mjs'), 'dev'])
  expect(JSON.parse(stdout.toString())).toEqual(['one', 'dev'])
  // A cache that was not used would have been written again.
  expect(files.map((file) => existsSync(file))).toEqual([false, false])
})

test("a service's script that is compressed against the bridge's runs", () => {
  const names = ['bridge', 'exporter']
  const files = names.map((name) => path(`${name}.cjs`))
  for (const [index, file] of files.entries())
    writeFileSync(file, `console.log('this is the script of the ${names[index]}')`)
  spawnSync('node', [path('scripts/bundle/compress.ts'), ...files])
  expect(existsSync(`${files[1]}.delta`)).toBe(true)
  const launcher = `import { runBundle } from './packages/cli/bin/run-bundle.mjs'
runBundle(${JSON.stringify(files[1])}, [])`
  writeFileSync(path('launcher.mjs'), launcher)
  const { stdout } = spawnSync('node', [path('launcher.mjs')])
  expect(stdout.toString()).toBe('this is the script of the exporter\n')
})

test('a killed run from the sources also keeps its code cache', async () => {
  writeFileSync(path('packages/cli/src/main.ts'), 'setInterval(() => {}, 1000)\n')
  const { NODE_COMPILE_CACHE: _, ...env } = process.env
  const child = spawn('node', [path('packages/cli/bin/samsa.mjs')], { stdio: 'ignore', env })
  const ended = once(child, 'close')
  const cache = path('node_modules/.cache/node-compile')
  const isKept = (): boolean => existsSync(cache) && countFiles(cache) > 0
  try {
    await vi.waitUntil(isKept, 20_000)
  } finally {
    child.kill('SIGKILL')
    await ended
  }
  expect(isKept()).toBe(true)
})

function countFiles(folder: string): number {
  const entries = readdirSync(folder, { recursive: true, withFileTypes: true })
  return entries.filter((entry) => entry.isFile()).length
}
