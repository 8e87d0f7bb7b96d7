import type { Mutant } from './mutant.ts'

const core = 'packages/raft/src/core'
const driver = 'packages/raft/src/driver'

/** Typical Raft bugs for mutation testing: first those in the driver (I/O), then those in the core state machine. */
export const raftMutants: readonly Mutant[] = [
  {
    name: 'nothing-waits-for-the-quorum-state',
    file: `${driver}/effect-runner.ts`,
    find: 'this.#isPersisting = true',
    replace: '',
  },
  {
    name: 'flush-is-reported-on-write',
    file: `${driver}/append-queue.ts`,
    find: 'this.#guarded(() => onWritten(batches))',
    replace:
      'this.#guarded(() => onWritten(batches))\n    this.#guarded(() => this.#options.onFlushed(end))',
  },
  {
    name: 'fetched-batches-are-not-synced',
    file: 'packages/raft/src/log/metadata-log.ts',
    find: "await log.flush('quorum')\n    return { voters: found.voters",
    replace: 'return { voters: found.voters',
  },
  {
    name: 'segments-begin-before-the-last-one-is-synced',
    file: 'packages/log/src/partition/log.ts',
    find: "if (this.topicId === METADATA_TOPIC_ID) await this.#flusher.flush('quorum')",
    replace: '',
    likeliestSuite: 'quorum simulation, power loss',
  },
  {
    name: 'voters-of-a-fetched-snapshot-are-ignored',
    file: `${driver}/effect-runner.ts`,
    find: 'this.#settled({ isReplaced: true, voters: [change] })',
    replace: 'this.#settled({ isReplaced: true, voters: [] })',
  },
  {
    name: 'append-returns-the-previous-offset',
    file: `${driver}/effect-runner.ts`,
    find: 'return lastOffset\n',
    replace: 'return offset(lastOffset - 1)\n',
  },
  {
    name: 'own-leadership-is-not-stored',
    file: `${driver}/effect-runner.ts`,
    find: 'leaderId: election.leaderId,',
    replace:
      "leaderId: state().role.name === 'leader' ? (-1 as typeof election.leaderId) : election.leaderId,",
  },
  {
    name: 'snapshot-has-voters-that-are-not-committed',
    file: `${driver}/raft-node.ts`,
    find: 'const { kraftVersion, voters } = votersBelow(this.state.voters, content.id.offset)',
    replace: 'const { kraftVersion, voters } = latestVoters(this.state.voters)',
  },
  {
    name: 'start-does-not-sync',
    file: `${driver}/raft-node.ts`,
    find: "await log.flush('quorum')",
    replace: '',
    likeliestSuite: 'quorum simulation, power loss',
  },
  {
    name: 'fetched-snapshot-is-not-synced',
    file: 'packages/raft/src/snapshot/snapshot-pieces.ts',
    find: "await syncFile(disk, file, 'quorum')",
    replace: '',
  },
  {
    name: 'stopping-leader-does-not-hand-over',
    file: `${core}/proceed.ts`,
    find: 'context.state.isStopping ||\n    checkQuorumDeadlineMs(',
    replace: 'checkQuorumDeadlineMs(',
  },
  {
    name: 'voter-change-is-acknowledged-uncommitted',
    file: `${core}/change-voters.ts`,
    find: 'if (!role.change.ackWhenCommitted) respondToChange(context, accepted)',
    replace: 'respondToChange(context, accepted)',
  },
  {
    name: 'voter-that-never-caught-up',
    file: `${core}/change-voters.ts`,
    find: 'return known.caughtUpMs > -Infinity && known.fetchedMs > nowMs - config.fetchTimeoutMs',
    replace: 'return nowMs + config.fetchTimeoutMs > 0',
  },
  {
    name: 'fetch-is-never-parked',
    file: `${core}/lead.ts`,
    find: 'if (hasNewData(context, fetch) || waitMsMax === 0) return respondToFetch(context, fetch)',
    replace: 'if (waitMsMax >= 0) return respondToFetch(context, fetch)',
  },
  {
    name: 'two-votes-in-an-epoch',
    file: `${core}/vote.ts`,
    find: 'return voted === null || isReplica(voted, candidate)',
    replace: 'return true',
  },
  {
    name: 'vote-is-not-stored',
    file: `${core}/step-context.ts`,
    find: 'return before.voted !== after.voted',
    replace: 'return false',
  },
  {
    name: 'response-before-the-vote-is-stored',
    file: `${core}/step-context.ts`,
    find: "effects.unshift({ kind: 'persist'",
    replace: "effects.push({ kind: 'persist'",
  },
  {
    name: 'epoch-is-not-stored',
    file: `${core}/step-context.ts`,
    find: 'if (before.epoch !== after.epoch || before.leaderId !== after.leaderId) return true',
    replace: 'if (before.leaderId !== after.leaderId) return true',
  },
  {
    name: 'vote-is-forgotten-at-start',
    file: `${core}/start.ts`,
    find: '    voted,\n',
    replace: '    voted: null,\n',
  },
  {
    name: 'vote-without-comparing-logs',
    file: `${core}/vote.ts`,
    find: 'const isUpToDate = isAtLeast(logEnd, endOf(context.state.log))',
    replace: 'const isUpToDate = true',
  },
  {
    name: 'longer-log-wins-whatever-its-epoch',
    file: `${core}/log-view.ts`,
    find: 'return one.epoch > other.epoch || (one.epoch === other.epoch && one.offset >= other.offset)',
    replace: 'return one.offset >= other.offset',
  },
  {
    name: 'half-is-a-majority',
    file: `${core}/voter-set.ts`,
    find: 'return Math.floor(voters.length / 2) + 1',
    replace: 'return Math.ceil(voters.length / 2)',
  },
  {
    name: 'leader-counts-what-it-has-not-flushed',
    file: `${core}/step.ts`,
    find: 'context.update({ log: { ...log, endOffset } })',
    replace:
      'context.update({ log: { ...log, endOffset }, role: recordFlush(role, context.config.self, endOffset) })',
  },
  {
    name: 'leader-counts-what-it-has-sent',
    file: `${core}/lead.ts`,
    find: 'recordFetch(context, role, replica, logEnd.offset, ',
    replace: 'recordFetch(context, role, replica, context.state.log.endOffset, ',
  },
  {
    name: 'observers-count',
    file: `${core}/leadership.ts`,
    find: 'const ends = role.voters.map(',
    replace: 'const ends = [...role.voters, ...role.observers].map(',
  },
  {
    name: 'older-epochs-are-committed-by-count',
    file: `${core}/leadership.ts`,
    find: 'if (shared > role.epochStartOffset && shared > highWatermark) {',
    replace: 'if (shared > highWatermark) {',
  },
  {
    name: 'high-watermark-before-commit-in-epoch',
    file: `${core}/lead.ts`,
    find: "role.name === 'leader' && hasCommitted(role, highWatermark)",
    replace: "role.name === 'leader'",
  },
  {
    name: 'voters-written-while-stepping-down-are-forgotten',
    file: `${core}/step.ts`,
    find: 'if (last !== undefined) context.update(',
    replace: "if (last !== undefined && role.name === 'leader') context.update(",
    likeliestSuite: 'Raft stories',
  },
  {
    name: 'lone-voter-leads-beside-its-leader',
    file: `${core}/proceed.ts`,
    find: "|| (role.name === 'follower' && role.hasFetchedFromLeader)",
    replace: '',
  },
  {
    name: 'log-is-truncated-to-the-high-watermark',
    file: `${core}/follow.ts`,
    find: 'const endOffset = truncationOffset(log, end)',
    replace: 'const endOffset = offset(Math.max(context.state.highWatermark, 0))',
  },
  {
    name: 'truncation-ignores-the-local-epoch-end',
    file: `${core}/log-view.ts`,
    find: 'const shared = own.epoch === end.epoch ? Math.min(own.offset, end.offset) : own.offset',
    replace: 'const shared = end.offset',
  },
  {
    name: 'divergence-is-ignored',
    file: `${core}/lead.ts`,
    find: "if (position.kind === 'diverging') {",
    replace: 'if (context.nowMs < 0) {',
  },
  {
    name: 'high-watermark-before-the-logs-agree',
    file: `${core}/follow.ts`,
    find: 'if (response.diverging !== null) return truncate(context, response.diverging)',
    replace:
      'raiseLeaderHighWatermark(context, response.highWatermark)\n  if (response.diverging !== null) return truncate(context, response.diverging)',
  },
  {
    name: 'high-watermark-beyond-the-log',
    file: `${core}/follow.ts`,
    find: 'const known = Math.min(role.leaderHighWatermark, log.endOffset)',
    replace: 'const known = role.leaderHighWatermark',
  },
  {
    name: 'leader-epoch-start-is-not-recorded',
    file: `${core}/transitions.ts`,
    find: 'log: { ...log, epochs: [...log.epochs, { epoch, startOffset }] },',
    replace: '',
  },
  {
    name: 'snapshot-without-its-epoch',
    file: `${core}/log-view.ts`,
    find: 'return log.epochs.at(-1)?.epoch ?? log.newestSnapshot?.epoch ?? leaderEpoch(0)',
    replace: 'return log.epochs.at(-1)?.epoch ?? leaderEpoch(0)',
  },
  {
    name: 'leader-ignores-votes-of-later-epochs',
    file: `${core}/vote.ts`,
    find: 'if (epoch > context.state.epoch) toUnattached(context, epoch)',
    replace:
      "if (epoch > context.state.epoch && context.state.role.name !== 'leader') toUnattached(context, epoch)",
  },
  {
    name: 'leader-ignores-later-leaders',
    file: `${core}/leader-discovery.ts`,
    find: 'if (epoch < state.epoch) return\n',
    replace: "if (epoch < state.epoch || state.role.name === 'leader') return\n",
  },
  {
    name: 'leader-without-a-majority-stays',
    file: `${core}/proceed.ts`,
    find: 'checkQuorumDeadlineMs(context.config, context.state, role) <= context.nowMs',
    replace: 'context.nowMs < 0',
  },
  {
    name: 'pre-vote-granted-despite-a-live-leader',
    file: `${core}/vote.ts`,
    find: 'return !role.hasFetchedFromLeader || role.fetchDeadlineMs <= nowMs',
    replace: 'return nowMs >= 0',
  },
  {
    name: 'pre-vote-never-by-an-observer',
    file: `${core}/vote.ts`,
    find: 'return !role.hasFetchedFromLeader || role.fetchDeadlineMs <= nowMs',
    replace: 'return !role.hasFetchedFromLeader && nowMs >= 0',
  },
  {
    name: 'own-stall-counts-toward-timeouts',
    file: `${core}/step.ts`,
    find: 'return onStalled(context, event.forMs)',
    replace: 'return',
  },
  {
    name: 'voters-change-before-the-last-change-is-committed',
    file: `${core}/change-voters.ts`,
    find: 'if (role.change === null && changedAt < highWatermark) return undefined',
    replace: 'if (changedAt >= -1) return undefined',
  },
  {
    name: 'voters-change-before-the-leader-has-committed',
    file: `${core}/change-voters.ts`,
    find: 'if (!hasCommitted(role, highWatermark)) {',
    replace: 'if (highWatermark < -1) {',
  },
  {
    name: 'old-voters-still-count',
    file: `${core}/step.ts`,
    find: 'context.update({ role: withVoters(role, context.voters) })',
    replace: '',
  },
  {
    name: 'removed-leader-stays',
    file: `${core}/proceed.ts`,
    find: 'if (isRemovalCommitted(context)) return toResigned(context)',
    replace: '',
  },
  {
    name: 'removed-too-soon-to-be-elected',
    file: `${core}/voter-history.ts`,
    find: 'return history.slice(Math.max(committed, 0)).some(',
    replace: 'return history.slice(Math.min(committed, -1)).some(',
  },
  {
    name: 'truncated-log-keeps-its-voters',
    file: `${core}/voter-history.ts`,
    find: 'const kept = others.filter((entry) => entry.offset < endOffset)',
    replace: 'const kept = others.filter((entry) => entry.offset < endOffset || endOffset > 0)',
  },
  {
    name: 'new-disk-votes-before-it-has-caught-up',
    file: `${core}/new-log.ts`,
    find: 'if (newLog === null || isKnownOnlyVoter(voters, config.self, true)) return true',
    replace: 'if (newLog === null || voters.length > 0) return true',
  },
  {
    name: 'new-disk-votes-after-a-restart',
    file: `${core}/start.ts`,
    find: 'newLog: storedState.isNew ? initialNewLog : null',
    replace: 'newLog: storedState.isNew && log.endOffset === 0 ? initialNewLog : null',
    likeliestSuite: 'Raft stories',
  },
  {
    name: 'new-disk-votes-for-a-shorter-log',
    file: `${core}/new-log.ts`,
    find: 'return newLog.furthest !== null && isAtLeast(end, newLog.furthest)',
    replace: 'return newLog.furthest !== null && end.offset >= 0',
  },
  {
    name: 'new-disk-votes-for-the-old-one',
    file: `${core}/replica-key.ts`,
    find: 'return known.directoryId === ZERO_UUID || known.directoryId === replica.directoryId',
    replace: 'return true',
  },
]
