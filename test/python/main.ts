/**
 * `pnpm suite python [PART…]`: tests python/ as users get it, outside the checkout and without Node.js on the PATH.
 *
 *   static   ruff and mypy
 *   wheel    the tests in python/tests, the example and the manual's code, on the installed wheel
 *   git      pip install git+URL of the last commit, and the example on the result
 */
import { cpSync, mkdirSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { fileURLToPath, pathToFileURL } from 'node:url'
import { run, type Shell, shellIn } from '../install/shell.ts'
import { installPeer } from '../peers/releases.ts'
import { exitWithSummary, parseCommandLine, print } from '../support/command-line.ts'
import { fencesOf } from '../support/documents/fences.ts'
import { createEnvironment } from './environment.ts'

const root = fileURLToPath(new URL('../..', import.meta.url))
const PYTEST = ['python', '-m', 'pytest', '-q', '-rs', '-p', 'no:cacheprovider']

let [passed, failed] = [0, 0]

/** Runs a command. It counts as one test, unless it prints pytest's counts. */
async function check(name: string, shell: Shell, command: readonly string[]): Promise<void> {
  try {
    const { stdout } = await run(shell, command)
    print(`ok   ${name}: ${stdout.trim().split('\n').at(-1)}`)
    for (const line of stdout.match(/^SKIPPED .*/gm) ?? []) print(`     ${line}`)
    passed += Number(/^(\d+) passed/m.exec(stdout)?.[1] ?? 1)
  } catch (error) {
    print(`FAIL ${name}: ${(error as Error).message}`)
    failed++
  }
}

/** Copies a path of the repository, so that nothing beside it can be imported. Returns a shell in a directory's copy. */
function copy(shell: Shell, path: string): Shell {
  const cwd = join(shell.cwd, path)
  cpSync(join(root, path), cwd, { recursive: true })
  return { ...shell, cwd }
}

async function checkStatically(directory: string): Promise<void> {
  const shell = shellIn(root, join(await installPeer('pytest'), 'bin'))
  await check('ruff check', shell, ['ruff', 'check', '--no-cache'])
  await check('ruff format', shell, ['ruff', 'format', '--check', '--no-cache'])
  await check('mypy', shell, ['mypy', '--cache-dir', directory])
}

async function testWheel(directory: string): Promise<void> {
  const packed = await run(shellIn(root), [process.execPath, 'scripts/pack-wheel.ts', directory])
  const shell = await createEnvironment(directory)
  await run(shell, ['python', '-m', 'pip', 'install', '--no-index', packed.stdout.trim()])

  // The backend's tests read the runtime's pins and the version.
  for (const path of ['python/backend', 'scripts/archive', 'package.json']) copy(shell, path)
  await check('python/tests', copy(shell, 'python/tests'), [...PYTEST, '-n', '2'])
  const example = copy(shell, 'examples/pytest')
  await check('examples/pytest', example, PYTEST)
  await check('examples/pytest with xdist', example, [...PYTEST, '-n', '2'])

  const fences = fencesOf(pathToFileURL(join(root, 'docs/python.md')))
  const code = fences.filter(({ language }) => language === 'python').map(({ text }) => text)
  writeFileSync(join(directory, 'test_manual.py'), code.join('\n\n'))
  await check('docs/python.md', shell, [...PYTEST, 'test_manual.py'])
}

async function testGitInstall(directory: string): Promise<void> {
  const { stdout: registry } = await run(shellIn(root), ['npm', 'config', 'get', 'registry'])
  const { cwd, env } = await createEnvironment(directory)
  // An empty cache makes the backend download the runtime itself.
  const own = { NPM_CONFIG_REGISTRY: registry.trim(), XDG_CACHE_HOME: join(directory, 'cache') }
  const shell = { cwd, env: { ...env, ...own } }
  const install = ['python', '-m', 'pip', 'install', `git+${pathToFileURL(root).href}`]
  await check('pip install git+URL', shell, install)
  await check('examples/pytest', copy(shell, 'examples/pytest'), PYTEST)
}

const parts = { static: checkStatically, wheel: testWheel, git: testGitInstall }
const { names } = parseCommandLine({}, Object.keys(parts))
const folder = mkdtempSync(join(tmpdir(), 'samsa python '))
try {
  for (const [name, runPart] of Object.entries(parts)) {
    if (names.length > 0 && !names.includes(name)) continue
    mkdirSync(join(folder, name))
    await runPart(join(folder, name))
  }
} finally {
  rmSync(folder, { recursive: true, force: true })
}
exitWithSummary(passed, failed)
