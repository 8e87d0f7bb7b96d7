import type { Mutant } from './mutant.ts'

const leader = 'packages/replica/src/share'
const coordinator = 'packages/coordinator/src/share'

/** Deliberate bugs for mutation testing, in share partitions and the share coordinator. */
export const shareMutants: readonly Mutant[] = [
  {
    name: 'any-member-may-acknowledge',
    file: `${leader}/record-states.ts`,
    find: 'if (range.lock?.memberId === memberId) continue',
    replace: 'if (range.lock !== undefined) continue',
  },
  {
    name: 'acknowledgement-is-not-stored',
    file: `${leader}/record-states.ts`,
    find: '  range.isRejected = false\n  range.isChanged = true',
    replace: '  range.isRejected = false',
  },
  {
    name: 'delivery-limit-is-ignored',
    file: `${leader}/record-states.ts`,
    find: 'range.deliveryCount >= rules.deliveryCountLimit',
    replace: 'false',
  },
  {
    name: 'failed-write-is-forgotten',
    file: `${leader}/record-states.ts`,
    find: 'lastOffset)) range.isChanged = true',
    replace: 'lastOffset)) range.isChanged = false',
  },
  {
    name: 'skipping-archives-acquired-records',
    file: `${leader}/record-states.ts`,
    find: 'if (range.state === state) unlock',
    replace: 'if (range.state <= state + 1) unlock',
  },
  {
    name: 'start-offset-passes-dead-letters',
    file: `${leader}/state-ranges.ts`,
    find: 'state === ACKNOWLEDGED || state === ARCHIVED',
    replace: 'state >= ACKNOWLEDGED',
  },
  {
    name: 'locks-of-different-members-are-joined',
    file: `${leader}/state-ranges.ts`,
    find: '    one.lock === other.lock &&\n',
    replace: '',
  },
  {
    name: 'acquired-records-are-acquired-again',
    file: `${leader}/acquire.ts`,
    find: 'range.state === AVAILABLE) {',
    replace: 'range.state <= ACQUIRED) {',
  },
  {
    name: 'last-attempt-is-not-alone',
    file: `${leader}/acquire.ts`,
    find: 'if (deliveryCount >= limit - 1) return 1',
    replace: '',
  },
  {
    name: 'aborted-records-are-shared',
    file: `${leader}/read-batches.ts`,
    find: ' && !isAborted',
    replace: '',
    likeliestSuite: 'share scenarios',
  },
  {
    name: 'share-fetch-passes-open-transactions',
    file: `${leader}/share-partition.ts`,
    find: 'this.rules.isReadCommitted ? this.replica.lastStableOffset',
    replace: 'false ? this.replica.lastStableOffset',
    likeliestSuite: 'share scenarios',
  },
  {
    name: 'locks-never-expire',
    file: `${leader}/share-partition.ts`,
    find: 'expiresMs <= nowMs)',
    replace: 'expiresMs <= nowMs - 1e9)',
    likeliestSuite: 'share scenarios',
  },
  {
    name: 'idle-leader-needs-no-lease',
    file: `${leader}/share-partition.ts`,
    find: 'writer.confirmedMs < leaseMs',
    replace: 'writer.confirmedMs < Infinity',
    likeliestSuite: 'replaced share state',
  },
  {
    name: 'accept-is-confirmed-before-it-is-stored',
    file: `${leader}/share-partition.ts`,
    find: '    writer.store(onStored)\n',
    replace: '    writer.store()\n    onStored(STORED)\n',
    likeliestSuite: 'replaced share state',
  },
  {
    name: 'closed-session-keeps-its-locks',
    file: `${leader}/share-group.ts`,
    find: '      partition.releaseMember(memberId)\n',
    replace: '',
    likeliestSuite: 'share scenarios',
  },
  {
    name: 'failed-dead-letter-is-archived',
    file: `${leader}/state-writer.ts`,
    find: 'if (failures[index] === undefined) archive',
    replace: 'if (index >= 0) archive',
    likeliestSuite: 'share scenarios',
  },
  {
    name: 'replaced-state-is-trusted',
    file: `${leader}/state-writer.ts`,
    find: 'if (!this.#isOwnState(summary, confirmed))',
    replace: 'if (false)',
    likeliestSuite: 'replaced share state',
  },
  {
    name: 'truncation-is-not-noticed',
    file: `${leader}/log-epochs.ts`,
    find: 'if (logEpoch === undefined) return commonEnd',
    replace: 'if (logEpoch !== -2) return commonEnd',
    likeliestSuite: 'replaced share state',
  },
  {
    name: 'missed-epoch-hides-a-truncation',
    file: `${leader}/log-epochs.ts`,
    find: '[newest, ...earlierEpochs]',
    replace: '[newest]',
    likeliestSuite: 'replaced share state',
  },
  {
    name: 'late-first-write-replaces-the-state',
    file: `${coordinator}/share-coordinator.ts`,
    find: 'isWholeState && state.logEpoch === write.logEpoch',
    replace: 'false',
    likeliestSuite: 'share coordinator',
  },
  {
    name: 'late-write-lowers-the-start-offset',
    file: `${coordinator}/share-state.ts`,
    find: 'Math.max(write.startOffset, state.startOffset)',
    replace: 'write.startOffset',
    likeliestSuite: 'share coordinator',
  },
  {
    name: 'old-share-leader-is-not-fenced',
    file: `${coordinator}/share-coordinator.ts`,
    find: 'leaderEpoch >= state.highestLeaderEpoch',
    replace: 'true',
    likeliestSuite: 'share coordinator',
  },
]
