import type { Mutant } from './mutant.ts'

const controller = 'packages/metadata/src/controller'

/** Deliberate bugs in leader elections and in ISR and ELR changes, which the tests must catch. */
export const controllerMutants: readonly Mutant[] = [
  {
    name: 'new-leader-in-the-same-epoch',
    file: 'packages/metadata/src/delta/topics-delta-builder.ts',
    find: 'isLeaderKept ? before.leaderEpoch : leaderEpoch(before.leaderEpoch + 1)',
    replace: 'before.leaderEpoch',
  },
  {
    name: 'fenced-replica-is-elected',
    file: `${controller}/partition-election.ts`,
    find: 'pool.includes(id) && context.isAcceptableLeader(id)',
    replace: 'pool.includes(id)',
  },
  {
    name: 'unclean-election-is-always-allowed',
    likeliestSuite: 'controller transcripts',
    file: `${controller}/partition-election.ts`,
    find: 'if (!context.allowsUncleanElection) return undefined',
    replace: '',
  },
  {
    name: 'unclean-leader-is-outside-the-isr',
    likeliestSuite: 'controller transcripts',
    file: `${controller}/partition-change.ts`,
    find: 'record.isr = [leader]',
    replace: '',
  },
  {
    name: 'eligible-after-an-unclean-stop',
    likeliestSuite: 'controller transcripts',
    file: `${controller}/partition-change.ts`,
    find: ' && id !== uncleanReplica',
    replace: '',
  },
  {
    name: 'elr-is-kept-at-min-isr',
    file: `${controller}/partition-change.ts`,
    find: 'if (isr.length >= change.minInsyncReplicas) return { ...targets, eligible: [] }',
    replace: '',
  },
  {
    name: 'isr-ignores-the-broker-epoch',
    file: `${controller}/operations/alter-partition.ts`,
    find: 'brokerEpoch === ANY_EPOCH ||',
    replace: 'true ||',
  },
  {
    name: 'isr-ignores-the-partition-epoch',
    file: `${controller}/operations/alter-partition.ts`,
    find: 'requested.partitionEpoch < partitionEpoch || ',
    replace: '',
  },
  {
    name: 'fenced-broker-joins-the-isr',
    file: `${controller}/operations/alter-partition.ts`,
    find: 'if (!isActive(this.#cluster, id)) return false',
    replace: '',
  },
]
