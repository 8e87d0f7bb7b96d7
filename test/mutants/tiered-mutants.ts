import type { Mutant } from './mutant.ts'

const UNITS = 'remote unit tests'
const COPIES = 'remote copies'
const DELETIONS = 'remote deletions'
const READS = 'remote reads'
const LOST_STATE = 'lost tiered state'
const REPLICAS = 'tiered replicas'
const LOCAL = 'local deletions'
const CLONES = 'tiered clones'
export const TIERED_SIMULATION = 'tiered simulation'

/** The test files by the names of their suites, fastest first. */
export const tieredTests: Readonly<Record<string, string>> = {
  [UNITS]: 'packages/remote/test',
  [COPIES]: 'test/sim/remote-tasks/copy.test.ts',
  [DELETIONS]: 'test/sim/remote-tasks/delete.test.ts',
  [READS]: 'test/sim/tiered/reads.test.ts',
  [LOST_STATE]: 'test/sim/tiered/lost-state.test.ts',
  [LOCAL]: 'test/sim/tiered/local-deletion.test.ts',
  [CLONES]: 'test/sim/tiered/clones.test.ts',
  [REPLICAS]: 'test/sim/tiered/replicas.test.ts',
}

const log = 'packages/log/src/tier'
const tasks = 'packages/remote/src/tasks'
const check = 'packages/remote/src/check'
const metadata = 'packages/remote/src/metadata'
const read = 'packages/remote/src/read'
const replica = 'packages/replica/src/tier'
const follower = 'packages/replica/src/follower'

/** Deliberate bugs for mutation testing, in tiered storage. storage-mutants.ts has more for the tiered log. */
export const tieredMutants: readonly Mutant[] = [
  {
    name: 'size-retention-ignores-the-limit',
    file: `${log}/tiered-retention.ts`,
    find: '(isBeyond(config.retentionBytes) ||',
    replace: '(isBeyond(config.localRetentionBytes) ||',
    likeliestSuite: TIERED_SIMULATION,
  },
  {
    name: 'local-deletion-raises-the-log-start',
    file: `${log}/tiered-retention.ts`,
    find: 'core.config.isTiered ? plan.logStartOffset : baseOffset,',
    replace: 'baseOffset,',
    likeliestSuite: TIERED_SIMULATION,
  },
  {
    name: 'lost-producers-hold-no-reader',
    file: 'packages/log/src/core/log-core.ts',
    find: 'if (this.lacksProducers) return offset(Math.min(highWatermark, logStartOffset))',
    replace: '',
    likeliestSuite: LOST_STATE,
  },
  {
    name: 'older-config-ends-the-tiering',
    file: 'packages/log/src/core/log-core.ts',
    find: 'this.hasRemoteOnlyRecords ? keepTiering(topicConfig) : topicConfig',
    replace: 'topicConfig',
    likeliestSuite: LOST_STATE,
  },
  {
    name: 'wrong-prefix-raises-the-log-start',
    file: `${tasks}/close-gaps.ts`,
    find: 'if (isRightDirectory || areAllDeleted) return',
    replace: 'if (true) return',
    likeliestSuite: DELETIONS,
  },
  {
    name: 'gap-with-a-lost-marker-is-skipped',
    file: `${tasks}/close-gaps.ts`,
    find: "(await isOpenAt(scope, gap.from)) ? 'undecided' : 'empty'",
    replace: "'empty'",
    likeliestSuite: DELETIONS,
  },
  {
    name: 'remote-size-retention-goes-too-far',
    file: `${tasks}/plans.ts`,
    find: '&& laterBytes >= config.retentionBytes',
    replace: '&& laterBytes + estimateBytes(span) >= config.retentionBytes',
  },
  {
    name: 'unlimited-remote-retention-expires',
    file: `${tasks}/plans.ts`,
    find: 'retentionMs >= 0 && segment.maxTimestampMs',
    replace: 'segment.maxTimestampMs',
  },
  {
    name: 'copied-end-skips-a-gap',
    file: `${tasks}/plans.ts`,
    find: '(last?.endOffset ?? -1) + 1), span.startOffset)) break',
    replace: '(last?.endOffset ?? -1) + 1), 0)) break',
  },
  {
    name: 'segment-with-the-log-start-is-deleted',
    file: `${tasks}/plans.ts`,
    find: '|| endOffset < log.logStartOffset) return true',
    replace: '|| startOffset < log.logStartOffset) return true',
  },
  {
    name: 'later-leaders-segment-is-deleted',
    file: `${tasks}/plans.ts`,
    find: 'if (lastEpoch > input.leaderEpoch) return false',
    replace: '',
  },
  {
    name: 'running-upload-is-deleted',
    file: `${tasks}/plans.ts`,
    find: 'if (state !== SegmentState.COPY_FINISHED && !input.isSettled(segment)) return false',
    replace: '',
  },
  {
    name: 'only-unfinished-copy-is-deleted',
    file: `${tasks}/plans.ts`,
    find: 'return gapsIn(copies, { from, to: offset(endOffset + 1) }).length === 0',
    replace: 'return true',
  },
  {
    name: 'unknown-topic-counts-as-deleted',
    file: `${tasks}/plans.ts`,
    find: "return count > 0 ? 'unknown' : 'none'",
    replace: "return count > 0 ? 'deleted' : 'none'",
  },
  {
    name: 'deletion-trusts-a-stale-image',
    file: `${tasks}/delete-segments.ts`,
    find: 'if (marks.length > 0) await confirmImage(context, signal)',
    replace: '',
    likeliestSuite: DELETIONS,
  },
  {
    name: 'failed-deletion-counts-as-finished',
    file: `${tasks}/delete-segments.ts`,
    find: '[...failures.map(({ segment }) => segment), ...segments.filter(isRecent)]',
    replace: 'segments.filter(isRecent)',
    likeliestSuite: DELETIONS,
  },
  {
    name: 'recent-copy-is-deleted-only-once',
    file: `${tasks}/delete-segments.ts`,
    find: ', ...segments.filter(isRecent)]',
    replace: ']',
    likeliestSuite: DELETIONS,
  },
  {
    name: 'topic-deletion-is-not-recorded',
    file: `${tasks}/deleted-topics.ts`,
    find: 'if (marks.length > 0) await metadata.append(marks)',
    replace: '',
    likeliestSuite: TIERED_SIMULATION,
  },
  {
    name: 'emptied-folder-is-claimed-again',
    file: `${tasks}/prefix-claim.ts`,
    find: 'if (this.#seenIn === this.#location || isMoved) {',
    replace: 'if (false) {',
    likeliestSuite: COPIES,
  },
  {
    name: 'local-retention-trusts-the-metadata',
    file: `${log}/tiered-retention.ts`,
    find: 'core.copyCheck?.(wantedEnd) ?? 0',
    replace: 'wantedEnd',
    likeliestSuite: LOCAL,
  },
  {
    name: 'copy-of-any-size-is-intact',
    file: `${tasks}/inspect-copies.ts`,
    find: 'position + tail.length !== storedBytes[kind]',
    replace: 'false',
    likeliestSuite: LOCAL,
  },
  {
    name: 'damaged-copy-is-forgotten-before-it-is-replaced',
    file: `${tasks}/local-deletion.ts`,
    find: 'findUncovered(intact, { from, to: offset(endOffset + 1) }).length === 0',
    replace: 'true',
    likeliestSuite: LOCAL,
  },
  {
    name: 'follower-restarts-without-seeing-copies',
    file: `${read}/tier.ts`,
    find: 'await this.#checkFollowerStart(log, start)',
    replace: '',
    likeliestSuite: LOCAL,
  },
  {
    name: 'earlier-copy-of-the-bucket-counts-as-shared',
    file: `${tasks}/ownership.ts`,
    find: ' && object.knownIncarnationIds.includes(ownId)',
    replace: '',
    likeliestSuite: LOCAL,
  },
  {
    name: 'new-prefix-is-claimed',
    file: `${tasks}/prefix-claim.ts`,
    find: ' || isMoved',
    replace: '',
    likeliestSuite: LOCAL,
  },
  {
    name: 'conflict-is-not-saved',
    file: `${tasks}/ownership.ts`,
    find: 'await writeOwnObject(this.#host.store, CONFLICT_OBJECT, { evidence }, signal)',
    replace: '',
    likeliestSuite: CLONES,
  },
  {
    name: 'starting-broker-deletes-objects',
    file: `${tasks}/ownership.ts`,
    find: 'nowMs - this.#firstWriteMs < STARTING_MS',
    replace: 'false',
    likeliestSuite: CLONES,
  },
  {
    name: 'second-broker-is-ignored',
    file: `${tasks}/ownership.ts`,
    find: 'stored.brokerEpoch >= this.#requireRegistration().epoch',
    replace: 'false',
    likeliestSuite: CLONES,
  },
  {
    name: 'repair-ignores-a-running-original',
    file: `${check}/repair-store.ts`,
    find: 'hasRecord === false',
    replace: 'false',
    likeliestSuite: CLONES,
  },
  {
    name: 'repair-deletes-the-only-copy-of-a-gap',
    file: `${check}/plan-repair.ts`,
    find: ' && !needed.has(it)',
    replace: '',
    likeliestSuite: CLONES,
  },
  {
    name: 'copy-claims-one-more-offset',
    file: `${tasks}/copy-segment.ts`,
    find: 'endOffset: offset(nextOffset - 1),',
    replace: 'endOffset: nextOffset,',
    likeliestSuite: COPIES,
  },
  {
    name: 'copy-hides-its-transaction-index',
    file: `${tasks}/copy-segment.ts`,
    find: 'isTransactionIndexEmpty: view.transactionIndex === undefined,',
    replace: 'isTransactionIndexEmpty: true,',
    likeliestSuite: READS,
  },
  {
    name: 'segment-of-a-lost-history-is-served',
    file: `${metadata}/spans.ts`,
    find: 'if (own[ownIndex]?.epoch !== known[knownIndex]!.epoch) break',
    replace: '',
  },
  {
    name: 'diverging-segment-counts-as-a-copy',
    file: `${metadata}/spans.ts`,
    find: 'span.endOffset === span.segment.endOffset',
    replace: 'span.endOffset <= span.segment.endOffset',
  },
  {
    name: 'unfinished-copy-is-served',
    file: `${metadata}/partition-segments.ts`,
    find: '.filter(({ state }) => state === COPY_FINISHED)',
    replace: '.filter(({ state }) => state !== DELETE_STARTED)',
  },
  {
    name: 'deleted-segment-can-be-finished',
    file: `${metadata}/partition-segments.ts`,
    find: 'return from === COPY_STARTED || from === COPY_FINISHED',
    replace: 'return true',
  },
  {
    name: 'remote-read-passes-its-span',
    file: `${read}/prepare-read.ts`,
    find: 'offset(Math.min(plan.upTo, span.endOffset + 1))',
    replace: 'plan.upTo',
  },
  {
    name: 'remote-read-ignores-local-aborts',
    file: `${read}/aborted.ts`,
    find: 'return aborted.concat(local.filter(({ lastOffset }) => lastOffset >= localLogStartOffset))',
    replace: 'return aborted',
    likeliestSuite: READS,
  },
  {
    name: 'abort-search-ends-at-the-first-marker',
    file: `${read}/aborted.ts`,
    find: 'if (entry.lastStableOffset >= upTo) return aborted',
    replace: 'return aborted',
    likeliestSuite: READS,
  },
  {
    name: 'remote-batch-crc-is-ignored',
    file: `${read}/batch-scanner.ts`,
    find: "batch.isValid(this.#tools.checksum) ? 'valid' : 'corrupt'",
    replace: "'valid'",
  },
  {
    name: 'lookup-by-time-prefers-local-records',
    file: `${replica}/search-tier.ts`,
    find: 'return remote ?? (this.#isOver ? null : log.offsetForTimestamp(timestamp, upTo))',
    replace: 'return (await log.offsetForTimestamp(timestamp, upTo)) ?? remote',
    likeliestSuite: READS,
  },
  {
    name: 'stale-leader-ignores-the-tier',
    file: `${replica}/empty-leaders.ts`,
    find: 'if (!hasLoss && !mayBeRestored && !isElectedUncleanly) return false',
    replace: 'return false',
    likeliestSuite: REPLICAS,
  },
  {
    name: 'restarted-leader-forgets-the-log-start',
    file: `${replica}/empty-leaders.ts`,
    find: 'await log.tier.restart(saved)',
    replace: 'await log.tier.restart({ ...saved, logStartOffset: 0 })',
    likeliestSuite: REPLICAS,
  },
  {
    name: 'lost-outcome-becomes-a-commit',
    file: `${replica}/empty-leaders.ts`,
    find: "buildEndMarker(tools, 'abort',",
    replace: "buildEndMarker(tools, 'commit',",
    likeliestSuite: REPLICAS,
  },
  {
    name: 'follower-starts-the-log-at-its-local-start',
    file: `${follower}/tier-start.ts`,
    find: 'offset(Math.max(start.offset, log.logStartOffset))',
    replace: 'offset(Math.max((local?.offset ?? 0) - 1, start.offset, log.logStartOffset))',
    likeliestSuite: REPLICAS,
  },
]
