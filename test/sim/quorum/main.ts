/**
 * `pnpm suite sim-quorum [--scenario NAME] [SEED OPTIONS]`: simulates every scenario of the KRaft quorum with each
 * seed. `--trace` prints each replica's state changes. test/sim/README.md has the seed options.
 */
import { oneOf, parseCommandLine } from '../../support/command-line.ts'
import { runSeeds, seedOptions } from '../support/run-seeds.ts'
import { replayCommand, runSeed } from './campaign.ts'
import { coverageEvents } from './event-coverage.ts'
import { scenarios } from './scenarios.ts'

const names = scenarios.map(({ name }) => name)
const options = parseCommandLine({ ...seedOptions, scenario: oneOf(names) })

await runSeeds(options, {
  seeds: 300,
  scenarios: options.scenario === undefined ? names : [options.scenario],
  run: (seed, say, name) => runSeed(scenarios[names.indexOf(name)]!, seed, say),
  replayCommand,
  expected: options.scenario === undefined ? { events: coverageEvents, runsMin: 1000 } : undefined,
})
