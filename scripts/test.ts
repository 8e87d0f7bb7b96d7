/**
 * `pnpm test`: runs the static checks, then the test groups, lightest first, each with a time limit. `pnpm test
 * check unit e2e` runs only the named groups.
 *
 * The last line is `N passed, N failed, N skipped`, in which a check counts as one test. Exits with 1 if anything
 * failed.
 */
import { existsSync, mkdtempSync, readFileSync, rmSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { fileURLToPath } from 'node:url'
import { closing, noOutcome, OUTCOME_FILE, sum, type Outcome } from './test/outcome.ts'
import { runCommand, TIMED_OUT } from './test/run-command.ts'
import { checkMinutesMax, checks, groups, type Check, type Group } from './test/stages.ts'

const root = fileURLToPath(new URL('..', import.meta.url))

function say(line: string): void {
  process.stdout.write(`${line}\n`)
}

async function runCheck({ name, command }: Check): Promise<Outcome> {
  const options = { root, minutesMax: checkMinutesMax, output: 'capture' } as const
  const { exitCode, output, seconds } = await runCommand(command, options)
  const passed = exitCode === 0
  say(`${passed ? 'ok  ' : 'FAIL'} ${name} (${seconds.toFixed(1)} s)`)
  if (!passed) say(output.trimEnd())
  return { ...noOutcome, passed: passed ? 1 : 0, failed: passed ? 0 : 1 }
}

/**
 * Reads the outcome file that the group's reporter wrote. A non-zero exit code without a reported failure counts as
 * one failure.
 */
function outcomeOf(group: Group, file: string, exitCode: number): Outcome {
  const left = existsSync(file) ? (JSON.parse(readFileSync(file, 'utf8')) as Outcome) : noOutcome
  if (exitCode === 0 || left.failed > 0) return left
  const why =
    exitCode === TIMED_OUT ? `timed out after ${group.minutesMax} minutes` : `exit ${exitCode}`
  say(`FAIL ${group.name}: ${why}`)
  return { ...left, failed: 1 }
}

/** A background group runs at the lowest priority, and prints its output once `foreground` has finished. */
async function runGroup(
  group: Group,
  folder: string,
  foreground?: Promise<unknown>,
): Promise<Outcome> {
  const isBackground = foreground !== undefined
  if (!isBackground) say(`\n-- ${group.name}`)
  const file = join(folder, `${group.name}.json`)
  const command = ['vitest', 'run', '--project', group.name] as const
  const { exitCode, output, seconds } = await runCommand(command, {
    root,
    minutesMax: group.minutesMax,
    output: isBackground ? 'capture' : 'show',
    isLowPriority: isBackground,
    environment: { [OUTCOME_FILE]: file },
  })
  await foreground
  if (isBackground) say(`\n-- ${group.name}\n${output}`)
  const outcome = outcomeOf(group, file, exitCode)
  const { passed, failed, skipped } = outcome
  say(`${group.name}: ${passed}/${failed}/${skipped} in ${seconds.toFixed(1)} s`)
  return outcome
}

async function runInOrder(stages: readonly (() => Promise<Outcome>)[]): Promise<Outcome> {
  let total = noOutcome
  for (const run of stages) total = sum(total, await run())
  return total
}

async function main(wanted: readonly string[]): Promise<void> {
  const known = ['check', ...groups(root).map(({ name }) => name)]
  const unknown = wanted.find((name) => !known.includes(name))
  if (unknown !== undefined) {
    process.stderr.write(`Unknown test group ${unknown}. The groups are: ${known.join(', ')}.\n`)
    process.exit(2)
  }
  const isWanted = (name: string) => wanted.length === 0 || wanted.includes(name)
  const folder = mkdtempSync(join(tmpdir(), 'samsa-test-'))
  const selected = groups(root).filter(({ name }) => isWanted(name))
  const background = wanted.length === 1 ? [] : selected.filter(({ isSimulated }) => isSimulated)
  try {
    const foreground = runInOrder([
      ...(isWanted('check') ? checks(root) : []).map((check) => () => runCheck(check)),
      ...selected
        .filter((group) => !background.includes(group))
        .map((group) => () => runGroup(group, folder)),
    ])
    const outcomes = await Promise.all([
      foreground,
      ...background.map((group) => runGroup(group, folder, foreground)),
    ])
    const total = outcomes.reduce(sum)
    process.stdout.write(`\n${closing(total)}`)
    process.exitCode = total.failed > 0 ? 1 : 0
  } finally {
    rmSync(folder, { recursive: true, force: true })
  }
}

await main(process.argv.slice(2).filter((word) => word !== '--'))
