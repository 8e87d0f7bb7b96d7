/**
 * `pnpm suite sim-mirror [SEED OPTIONS]`: simulates MirrorMaker between two clusters while consumer groups fail over and
 * back, and workers and brokers fail. Even seeds use exactly-once delivery. test/sim/README.md has the seed options.
 */
import { parseCommandLine } from '../../support/command-line.ts'
import { runSeeds, seedOptions } from '../support/run-seeds.ts'
import { runSeed } from './campaign.ts'

await runSeeds(parseCommandLine(seedOptions), {
  seeds: 500,
  run: (seed, say) => runSeed(seed, say),
  replayCommand: (seed) => `pnpm suite sim-mirror --seed ${seed} --trace`,
})
