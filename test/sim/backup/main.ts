/**
 * `pnpm suite sim-backup [SEED OPTIONS]`: backs up a busy cluster while its brokers, the store and the runs fail, and
 * checks a restore of every backup. test/sim/README.md has the seed options.
 */
import { parseCommandLine } from '../../support/command-line.ts'
import { runSeeds, seedOptions } from '../support/run-seeds.ts'
import { runSeed } from './campaign.ts'

await runSeeds(parseCommandLine(seedOptions), {
  seeds: 500,
  run: (seed, say) => runSeed(seed, say),
  replayCommand: (seed) => `pnpm suite sim-backup --seed ${seed} --trace`,
  expected: {
    runsMin: 200,
    events: [
      ...['expired', 'truncated', 'recreated'].map((kind) => `a gap is reported: ${kind}`),
      ...['backup', 'prune', 'restore'].map((kind) => `a ${kind} is killed`),
      ...['plain', 'exact', 'share'].map((groupId) => `group ${groupId} is restored`),
      'a backup is pruned',
      'a key stays deleted without its tombstone',
      'a restore leaves out a record of an open transaction',
    ],
  },
})
