/**
 * `pnpm suite sim-tiered [SEED OPTIONS]`: simulates a tiered topic on three brokers while they and the bucket
 * fail. test/sim/README.md has the seed options.
 */
import { parseCommandLine } from '../../support/command-line.ts'
import { runSeeds, seedOptions } from '../support/run-seeds.ts'
import { runSeed } from './campaign.ts'

await runSeeds(parseCommandLine(seedOptions), {
  seeds: 200,
  run: (seed, say) => runSeed(seed, say),
  replayCommand: (seed) => `pnpm suite sim-tiered --seed ${seed} --trace`,
})
