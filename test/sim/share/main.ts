/**
 * `pnpm suite sim-share [SEED OPTIONS]`: simulates a share group on three nodes while workers, leaders and
 * coordinators fail. test/sim/README.md has the seed options.
 */
import { parseCommandLine } from '../../support/command-line.ts'
import { runSeeds, seedOptions } from '../support/run-seeds.ts'
import { runSeed } from './campaign.ts'

await runSeeds(parseCommandLine(seedOptions), {
  seeds: 200,
  run: (seed, say) => runSeed(seed, say),
  replayCommand: (seed) => `pnpm suite sim-share --seed ${seed} --trace`,
})
