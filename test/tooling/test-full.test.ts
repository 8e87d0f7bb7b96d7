import { spawnSync } from 'node:child_process'
import { readFileSync, rmSync, writeFileSync } from 'node:fs'
import { dirname, join } from 'node:path'
import { expect, onTestFinished, test } from 'vitest'
import { plant, repository } from './support/planted-tree.ts'

function runFullIn(root: string, ...args: readonly string[]) {
  return spawnSync('node', ['scripts/test-full.ts', ...args], {
    cwd: root,
    encoding: 'utf8',
    // Maven fails without a JDK, so the suites that need Apache Kafka are skipped on every machine.
    env: { ...process.env, JAVA_HOME: join(root, 'no-jdk') },
  })
}

/** Runs the `pnpm test:full` script in a temporary project whose package.json defines only the given scripts. */
function runFull(scripts: Readonly<Record<string, string>>, ...args: readonly string[]) {
  const { root, remove } = plant({ 'package.json': JSON.stringify({ type: 'module', scripts }) })
  try {
    const { status, stdout, stderr } = runFullIn(root, ...args)
    const logFiles = stdout.match(/(?<=output in ).+/g) ?? []
    const logs = logFiles.map((file) => readFileSync(file, 'utf8'))
    if (logFiles[0] !== undefined) rmSync(dirname(logFiles[0]), { recursive: true })
    return { status, lines: stdout.trimEnd().split('\n'), stderr, logs }
  } finally {
    remove()
  }
}

test('the table has a row for each suite, and a failure does not stop the later suites', () => {
  const { status, lines, logs } = runFull(
    {
      'chaos:kill': 'echo "3 passed, 1 failed"; echo "the data is kept"; exit 1; :',
      'chaos:compact': 'echo minutes:',
      'fuzz:codecs': 'echo no failures',
    },
    'chaos-kill',
    'chaos-compaction',
    'fuzz',
    'apache-tools',
  )
  expect(lines.slice(-7).map((line) => line.replace(/\d+ s /, 'N s ').split(/ {2,}/))).toEqual([
    ['SUITE', 'RESULT', 'TIME', 'DETAIL'],
    ['fuzz-codecs', 'passed', 'N s', 'no failures'],
    ['apache-tools', 'skipped', '-', 'install a JDK 17 or later and Maven'],
    ['chaos-kill', 'failed', 'N s', '3 passed, 1 failed'],
    ['chaos-compaction', 'passed', 'N s', 'minutes: 2'],
    [''],
    ['2 passed, 1 failed, 1 skipped'],
  ])
  expect(logs).toContain('3 passed, 1 failed\nthe data is kept\n')
  expect(status).toBe(1)
})

test('an exclusive suite finishes before any other starts', () => {
  const scripts = { 'chaos:load': 'echo', 'docker:test': 'echo', 'fuzz:codecs': 'echo' }
  const { lines } = runFull(scripts, 'chaos-clients', 'docker', 'fuzz')
  expect(lines.slice(1, 3).map((line) => line.split(',')[0])).toEqual([
    'chaos-clients started',
    '[1/3] chaos-clients passed',
  ])
})

test('an interrupted run continues with its remaining suites, and only with the same sources', () => {
  const scripts = {
    'chaos:kill': 'echo kill >> runs.log; exit 1; :',
    // The first time, this suite kills the whole run.
    'chaos:compact':
      'echo compact >> runs.log; [ -e killed.log ] || { touch killed.log; kill -9 $(cat pid.log); }; :',
  }
  const { root, remove } = plant({
    'package.json': JSON.stringify({ type: 'module', scripts }),
    '.gitignore': '*.log',
  })
  onTestFinished(remove)
  const commit = 'git init -q && git add . && git -c user.name=T -c user.email=t@t commit -qm first'
  const start = 'echo $$ > pid.log && exec node scripts/test-full.ts chaos-kill chaos-compaction'
  const first = spawnSync('sh', ['-c', `${commit} && ${start}`], { cwd: root, encoding: 'utf8' })
  expect(first.signal).toBe('SIGKILL')
  const directory = /--resume (.+)/.exec(first.stdout)![1]!
  onTestFinished(() => rmSync(directory, { recursive: true }))

  writeFileSync(join(root, 'new.ts'), '')
  expect(runFullIn(root, '--resume', directory).stderr).toMatch(
    /with changes \w+\. Start a new run/,
  )
  rmSync(join(root, 'new.ts'))
  expect(runFullIn(root, '--resume', directory).stdout).toMatch(/1 passed, 1 failed, 0 skipped\n$/)
  expect(readFileSync(join(root, 'runs.log'), 'utf8')).toBe('kill\ncompact\ncompact\n')
})

test('a run in which every suite is skipped fails', () => {
  const { status, lines } = runFull({}, 'apache')
  expect([status, lines.at(-1)]).toEqual([1, '0 passed, 0 failed, 5 skipped'])
})

test('a name that selects no suite is an error, and nothing runs', () => {
  const { status, stderr, logs } = runFull({}, 'install', 'kubernets')
  expect([status, logs]).toEqual([2, []])
  expect(stderr).toContain('There is no suite named kubernets')
})

test('every suite names a script of package.json', () => {
  const manifest = readFileSync(join(repository, 'package.json'), 'utf8')
  const { scripts } = JSON.parse(manifest) as { scripts: Record<string, string> }
  const named = runFull({}, '--list').lines.map((line) => / pnpm (\S+)/.exec(line)?.[1])
  expect(named).toContain('mutants')
  expect(Object.keys(scripts)).toEqual(expect.arrayContaining([...new Set(named)]))
})
