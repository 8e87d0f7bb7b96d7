/**
 * `pnpm sim [--scenario NAME] [--seed S] [--seeds N] [--trace] [--bail]`: simulates scenarios of the KRaft quorum,
 * 300 seeds each by default, or one seed with `--seed` alone. One run is repeated to check that its trace is the
 * same. Prints one row per scenario, how often each expected event occurred, the command that reproduces each
 * failure, and `N passed, N failed`. Exits with 1 if anything failed.
 *
 * `--trace` first prints each replica's state changes in the first run. `--bail` stops after the first scenario
 * that fails.
 */
import { availableParallelism } from 'node:os'
import { parseArgs } from 'node:util'
import { replayOf, seedsFrom } from './campaign.ts'
import { Crew } from './crew.ts'
import { playScenario, worldOf } from './play.ts'
import { scenarios } from './scenarios.ts'
import { Sightings } from './sightings.ts'
import { traceTo } from './trace.ts'

const SEEDS = 300
/** With fewer seeds than this, starting worker processes is not worthwhile. */
const SEEDS_OF_ONE = 20
/** A campaign with fewer runs, or with only one scenario, is not required to reach every expected event. */
const RUNS_TO_SEE_ALL = 1000

const { values } = parseArgs({
  args: process.argv.slice(2).filter((word) => word !== '--'),
  options: {
    scenario: { type: 'string' },
    seed: { type: 'string' },
    seeds: { type: 'string' },
    trace: { type: 'boolean', default: false },
    bail: { type: 'boolean', default: false },
  },
})

function say(line: string): void {
  process.stdout.write(`${line}\n`)
}

const chosen = scenarios.filter(({ name }) => (values.scenario ?? name) === name)
const seed = Number(values.seed ?? 1)
const seeds = Number(values.seeds ?? (values.seed === undefined ? SEEDS : 1))
if (chosen.length === 0 || !Number.isSafeInteger(seed) || !(seeds >= 1)) {
  const names = scenarios.map(({ name }) => name).join(', ')
  process.stderr.write(
    `--seed must be an integer, --seeds at least 1, and --scenario one of: ${names}.\n`,
  )
  process.exit(2)
}

/** Checks that a seed is deterministic. Otherwise a failure could not be reproduced. */
async function isRepeated(): Promise<boolean> {
  const traces: string[] = []
  const [scenario] = chosen
  for (let time = 0; time < 2; time++) {
    const { simulation } = await playScenario(scenario!, seed)
    traces.push(`${simulation.trace.hash} of ${simulation.trace.count} calls`)
  }
  say(`${chosen[0]!.name}, seed ${seed}, run twice: ${traces.join(' and ')}`)
  return traces[0] === traces[1]
}

if (values.trace) {
  const [scenario] = chosen
  const world = worldOf(scenario!, seed)
  traceTo(world, say)
  // A failure is reported below, with the other results.
  await playScenario(scenario!, seed, world).catch(() => undefined)
}
const startMs = performance.now()
const crew = new Crew(seeds < SEEDS_OF_ONE ? 1 : availableParallelism())
const sightings = new Sightings()
let simulatedMs = 0
let failures = 0
let runs = 0
for (const { name } of chosen) {
  const report = await crew.play(name, seedsFrom(seed, seeds))
  sightings.add(report.sightings)
  simulatedMs += report.simulatedMs
  failures += report.failures.length
  runs += report.runs
  const simulated = `${(report.simulatedMs / 1000).toFixed(0)} simulated seconds`
  say(`${report.failures.length === 0 ? 'ok  ' : 'FAIL'} ${name}: ${seeds} runs, ${simulated}`)
  for (const failure of report.failures) say(`     ${failure.what}\n     ${replayOf(failure)}`)
  if (values.bail && failures > 0) break
}
crew.dismiss()
let failed = failures
say('')
for (const [sight, count] of sightings.counts) {
  const isMissed = values.scenario === undefined && runs >= RUNS_TO_SEE_ALL && count === 0
  if (isMissed) failed++
  if (count > 0 || isMissed)
    say(`${isMissed ? 'FAIL' : '    '} ${String(count).padStart(7)} times ${sight}`)
}
if (failures === 0 && !(await isRepeated())) failed++
const seconds = (performance.now() - startMs) / 1000
const speed = `${(simulatedMs / 1000 / seconds).toFixed(0)} times real time`
say(`${(simulatedMs / 3_600_000).toFixed(1)} simulated hours in ${seconds.toFixed(0)} s, ${speed}`)
say(`\n${runs - failures} passed, ${failed} failed`)
process.exit(failed === 0 ? 0 : 1)
