/**
 * `pnpm suite sim-raft [SEED OPTIONS]`: runs in-memory quorums through faults generated from each seed.
 * test/sim/README.md has the seed options.
 */
import { RARITIES, survive, traceOf } from '@samsa/raft/test-support'
import { parseCommandLine } from '../../support/command-line.ts'
import { runSeeds, seedOptions } from '../support/run-seeds.ts'

const SEEDS = 1000

await runSeeds(parseCommandLine(seedOptions), {
  seeds: SEEDS,
  run(seed, say) {
    const quorum = survive(seed, say && ((replica, taken) => say(traceOf(replica, taken))))
    return { failure: undefined, events: quorum.sometimes.counts, simulatedMs: quorum.nowMs() }
  },
  replayCommand: (seed) => `pnpm suite sim-raft --seed ${seed} --trace`,
  expected: { events: RARITIES, runsMin: SEEDS },
})
