/**
 * `pnpm suite sim-operator [--steps N] [--actions A,B] [SEED OPTIONS]`: changes a simulated cluster at random while all
 * of the operator's reconcilers run. test/sim/README.md has the seed options.
 */
import { count, exitWithUsageError, parseCommandLine, text } from '../../support/command-line.ts'
import { runSeeds, seedOptions } from '../support/run-seeds.ts'
import { actions } from './actions.ts'
import { runSeed } from './campaign.ts'

const options = parseCommandLine({ ...seedOptions, steps: count(30), actions: text })
const { steps } = options
const only = options.actions?.split(',')
const known = new Set(actions.map(([name]) => name))
if (only?.some((name) => !known.has(name)))
  exitWithUsageError(`--actions takes some of ${[...known].join()}.`)

await runSeeds(options, {
  seeds: 100,
  async run(seed, trace) {
    const events = new Map<string, number>()
    const countEvent = (event: string): void => void events.set(event, (events.get(event) ?? 0) + 1)
    await runSeed(seed, { steps, only, count: countEvent, trace })
    return { failure: undefined, events }
  },
  replayCommand: (seed) =>
    `pnpm suite sim-operator --seed ${seed} --steps ${steps}${only ? ` --actions ${only.join()}` : ''} --trace`,
})
