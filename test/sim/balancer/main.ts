/**
 * `pnpm suite sim-balancer [SEED OPTIONS]`: plans operations for random clusters, and checks that no proposal breaks a
 * hard goal, that no goal undoes an earlier one, and that a second run proposes nothing. Also fails if too many
 * requests are refused although a solution plainly exists. test/sim/README.md has the seed options.
 */
import { parseCommandLine } from '../../support/command-line.ts'
import { runSeeds, seedOptions } from '../support/run-seeds.ts'
import { runSeed } from './campaign.ts'

const AVOIDABLE_SHARE_MAX = 0.002
const AVOIDABLE = 'refused although a greedy placement meets the hard goals'

await runSeeds(parseCommandLine(seedOptions), {
  seeds: 10_000,
  run(seed) {
    const outcome = runSeed(seed)
    const events = new Map<string, number>()
    if (outcome.kind === 'proposed') events.set('a proposal', 1).set('a move', outcome.moves)
    else {
      events.set(`refused: ${outcome.cause}`, 1)
      if (outcome.isAvoidable) events.set(`${AVOIDABLE}: seed ${seed}`, 1)
    }
    return { failure: undefined, events }
  },
  replayCommand: (seed) => `pnpm suite sim-balancer --seed ${seed} --trace`,
  check(events, runs) {
    const { length } = [...events.keys()].filter((event) => event.startsWith(AVOIDABLE))
    return length > Math.ceil(runs * AVOIDABLE_SHARE_MAX)
      ? `${length} requests were ${AVOIDABLE}`
      : undefined
  },
})
