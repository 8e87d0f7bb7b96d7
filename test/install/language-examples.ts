/** `pnpm suite example-junit` and `pnpm suite example-go`: run a copy of an example with `samsa` on the PATH. */
import { cpSync, mkdirSync, mkdtempSync, readdirSync, rmSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { dirname, join } from 'node:path'
import { fileURLToPath } from 'node:url'
import { exitWithSummary, parseCommandLine, print } from '../support/command-line.ts'
import { run, type Shell, shellIn } from './shell.ts'

const repository = fileURLToPath(new URL('../..', import.meta.url))

/** For each example, the commands to run, each with what it must print. */
const stepsByExample: Readonly<Record<string, readonly (readonly [string, RegExp])[]>> = {
  junit: [['mvn -B -ntp test', /Tests run: 2, Failures: 0, Errors: 0, Skipped: 0/]],
  go: [
    ['gofmt -d .', /^$/],
    ['go vet ./...', /^$/],
    ['go test -count=1 -v ./...', /PASS: TestRoundTrip.*PASS: TestFailover/s],
  ],
}

async function testExample(name: string, folder: string): Promise<void> {
  const [project, bin, temporary] = [join(folder, name), join(folder, 'bin'), join(folder, 'tmp')]
  cpSync(join(repository, 'examples', name), project, { recursive: true })
  mkdirSync(bin)
  mkdirSync(temporary)
  writeFileSync(join(bin, 'samsa'), '#!/bin/sh\nexec node "$LAUNCHER" "$@"\n', { mode: 0o755 })
  const { cwd, env } = shellIn(project, bin, dirname(process.execPath))
  const launcher = join(repository, 'packages/cli/bin/start.mjs')
  const shell: Shell = { cwd, env: { ...env, LAUNCHER: launcher, TMPDIR: temporary } }
  // This builds the bundle, which would otherwise count against a test's timeout.
  await run(shell, ['samsa', '--version'])
  for (const [command, expected] of stepsByExample[name]!) {
    const { stdout } = await run(shell, command.split(' '))
    if (!expected.test(stdout)) throw new Error(`${command} did not print ${expected}:\n${stdout}`)
  }
  const left = readdirSync(temporary).filter((entry) => entry.startsWith('samsa-'))
  if (left.length > 0) throw new Error(`the tests left ${left.join(', ')}`)
}

const known = Object.keys(stepsByExample)
const { names } = parseCommandLine({}, known)
let [passed, failed] = [0, 0]
for (const name of names.length === 0 ? known : names) {
  const folder = mkdtempSync(join(tmpdir(), 'samsa-example-'))
  try {
    await testExample(name, folder)
    print(`ok   examples/${name}`)
    passed++
  } catch (error) {
    print(`FAIL examples/${name}: ${(error as Error).message}`)
    failed++
  } finally {
    rmSync(folder, { recursive: true, force: true })
  }
}
exitWithSummary(passed, failed)
