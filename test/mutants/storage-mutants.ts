import type { Mutant } from './mutant.ts'

const log = 'packages/log/src'

/** Deliberate storage engine bugs, which the tests must catch. */
export const storageMutants: readonly Mutant[] = [
  {
    name: 'look-up-off-by-one',
    file: `${log}/segment/locate.ts`,
    find: 'if (cursor.batch.lastOffset >= offset) return cursor.position',
    replace: 'if (cursor.batch.lastOffset > offset) return cursor.position',
  },
  {
    name: 'time-index-off-by-one',
    file: `${log}/index/time-index.ts`,
    find: 'return high < 0 ? this.baseOffset : this.offsetAt(high)',
    replace:
      'return high < 0 ? this.baseOffset : this.offsetAt(Math.min(high + 1, this.entries.count - 1))',
  },
  {
    name: 'recovery-keeps-later-segments',
    file: `${log}/recovery/recover-log.ts`,
    find: "if (reason !== '') await removeSegmentsAfter(log, index, reason, recovered.truncatedBytes)",
    replace: '',
    likeliestSuite: 'corruption sweep',
  },
  {
    name: 'recovery-skips-the-crc-check',
    file: `${log}/recovery/recover-segment.ts`,
    find: 'if (!batch.isValid(this.#environment.checksum)) return WRONG_CRC',
    replace: '',
    // The randomized tests miss this bug: reads verify the CRC too, so a corrupt batch that recovery keeps is never
    // returned.
    likeliestSuite: 'log recovery tests',
  },
  {
    name: 'clean-shutdown-marker-stays',
    file: `${log}/meta/clean-shutdown.ts`,
    find: 'await unlinkIfThere(disk, path)',
    replace: '',
  },
  {
    name: 'checkpoint-before-sync',
    file: `${log}/partition/flusher.ts`,
    find: 'if (!this.#isNeeded(target)) return core.recoveryPoint',
    replace:
      'if (!this.#isNeeded(target)) return core.recoveryPoint\n    core.recoveryPoint = target',
  },
  {
    name: 'flush-of-the-last-segment-only',
    file: `${log}/partition/flusher.ts`,
    find: 'const first = Math.max(0, segments.floorIndex(recoveryPoint))',
    replace: 'const first = segments.length - 1 + Math.min(0, recoveryPoint)',
  },
  {
    name: 'no-directory-sync-after-rename',
    file: 'packages/base/src/doors/disk-writes.ts',
    find: 'await renameOver(disk, directory, name, content, options)\n  await disk.syncDirectory(directory)',
    replace: 'await renameOver(disk, directory, name, content, options)',
  },
  {
    name: 'rename-before-sync',
    file: 'packages/base/src/doors/disk-writes.ts',
    find: 'await syncFile(disk, file, syncClass)',
    replace: '',
  },
  {
    name: 'no-directory-sync-for-new-segments',
    file: `${log}/partition/flusher.ts`,
    find: 'environment.disk.syncDirectory(path)',
    replace: 'Promise.resolve()',
  },
  {
    name: 'aborted-transaction-forgotten',
    file: `${log}/partition/commit-append.ts`,
    find: 'if (aborted !== undefined) segment.transactionIndex.append(aborted)',
    replace: '',
  },
  {
    name: 'aborted-transactions-are-not-synced',
    file: `${log}/partition/flusher.ts`,
    find: 'await syncEntries(this.#core.environment, entries)',
    replace: '',
    likeliestSuite: 'files after a crash',
  },
  {
    name: 'retention-above-the-high-watermark',
    file: `${log}/partition/retention.ts`,
    find: 'if ((next?.baseOffset ?? core.logEndOffset) > highWatermark) break',
    replace: 'if (highWatermark < 0) break',
  },
  {
    name: 'start-offset-in-memory-only',
    file: `${log}/partition/log.ts`,
    find: 'await this.#serial.run(() => this.#owner.checkpointStartOffset(this))',
    replace: '',
    likeliestSuite: 'files after a crash',
  },
  {
    name: 'truncation-leaves-epochs',
    file: `${log}/partition/truncate.ts`,
    find: 'core.epochs.truncateFromEnd(to)\n  await rewindProducers',
    replace: 'await rewindProducers',
  },
  {
    name: 'truncation-deletes-oldest-segment-first',
    file: `${log}/partition/truncate.ts`,
    find: 'segments.remove(index + 1, segments.length).toReversed()',
    replace: 'segments.remove(index + 1, segments.length)',
    likeliestSuite: 'files after a crash',
  },
  {
    name: 'last-sequence-lost-at-start',
    file: `${log}/recovery/replay-producers.ts`,
    find: 'if (cursor.batch.baseOffset >= upTo) return',
    replace: 'if (cursor.batch.nextOffset >= upTo) return',
  },
  {
    name: 'deleted-topic-comes-back',
    file: `${log}/manager/partition-directories.ts`,
    find: 'await disk.rename(path, aside)\n    await disk.syncDirectory(directory.path)',
    replace: 'await disk.rename(path, aside)',
  },
  {
    name: 'no-directory-sync-after-a-crash',
    file: `${log}/manager/open-directory.ts`,
    find: 'this.state.isDirty = cleanShutdown === null',
    replace: '',
  },
  {
    name: 'last-sequence-lost-in-compaction',
    file: `${log}/clean/batch-actions.ts`,
    find: 'const keepIfEmpty = isLastStable || isLastOfProducer(batch, rules)',
    replace: 'const keepIfEmpty = isLastStable && isLastOfProducer(batch, rules)',
    likeliestSuite: 'log cleaner tests',
  },
  {
    name: 'log-end-lost-in-compaction',
    file: `${log}/clean/batch-actions.ts`,
    find: 'batch.nextOffset === rules.lastStableOffset',
    replace: 'false',
    likeliestSuite: 'log cleaner tests',
  },
  {
    name: 'tombstone-dropped-too-soon',
    file: `${log}/clean/key-passes.ts`,
    find: 'else if (this.dropsTombstones && hasValue[index] === 0) isRetained[index] = 0',
    replace: 'else if (hasValue[index] === 0) isRetained[index] = 0',
  },
  {
    name: 'open-transactions-are-compacted',
    file: `${log}/clean/cleanable-range.ts`,
    find: 'Math.min(stable, length - 1)',
    replace: 'Math.max(Math.min(stable, 0), length - 1)',
  },
  {
    name: 'newest-value-compacted-away',
    file: `${log}/clean/key-passes.ts`,
    find: 'isRetained[index] = offset >= map.get(index - from) ? 1 : 0',
    replace: 'isRetained[index] = offset > map.get(index - from) ? 1 : 0',
    likeliestSuite: 'log cleaner tests',
  },
  {
    name: 'interrupted-swap-leaves-the-old-segments',
    file: `${log}/recovery/tidy-directory.ts`,
    find: 'if (isCovered) await unlinkIfThere(disk, `${path}/${name}`)',
    replace: '',
    likeliestSuite: 'log recovery tests',
  },
  {
    name: 'move-ends-before-the-rename-is-synced',
    file: `${log}/manager/partition-directories.ts`,
    find: 'await disk.rename(path, place)\n      await disk.syncDirectory(directory.path)',
    replace: 'await disk.rename(path, place)',
    likeliestSuite: 'files after a crash',
  },
  {
    name: 'local-retention-ignores-copies',
    file: `${log}/tier/tiered-retention.ts`,
    find: 'else if (nextOffset > findCopiedEnd(core)) break',
    replace: '',
    likeliestSuite: 'tiered log tests',
  },
  {
    name: 'local-expiry-passes-remote-records',
    file: `${log}/tier/tiered-retention.ts`,
    find: 'let isAtStart = !core.hasRemoteOnlyRecords',
    replace: 'let isAtStart = true',
    likeliestSuite: 'tiered log tests',
  },
  {
    name: 'local-retention-without-snapshot',
    file: `${log}/tier/tiered-retention.ts`,
    find: 'keepsRecords && (await producerSnapshotAt(core, baseOffset)) === undefined',
    replace: 'false',
    likeliestSuite: 'tiered log tests',
  },
  {
    name: 'tier-restart-without-snapshot',
    file: `${log}/partition/truncate.ts`,
    find: 'if (snapshot !== undefined) await core.snapshots.write(nextOffset, snapshot.bytes)',
    replace: '',
    likeliestSuite: 'crashes in a restart from the tier',
  },
  {
    name: 'restore-ignores-new-producer-ids',
    file: `${log}/recovery/retry-scan.ts`,
    find: ' || batch.baseSequence === 0',
    replace: '',
    likeliestSuite: 'restored segments',
  },
  {
    name: 'restore-misses-split-batches',
    file: `${log}/recovery/check-restored.ts`,
    find: 'await findFirstRecord(core, retries, originals)',
    replace: 'undefined',
    likeliestSuite: 'restored segments',
  },
]
