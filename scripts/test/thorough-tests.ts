/** The tests that `pnpm test` leaves to `pnpm suite thorough`. test/README.md says which kinds belong here. */

/** Marks a single test or suite: `test(name, { tags: 'thorough' }, …)`. */
export const THOROUGH_TAG = 'thorough'

/** Whole files are listed instead of tagged, so that `pnpm test` does not even load them. */
export const thoroughFiles: readonly string[] = [
  'bench/test/sink.test.ts',
  'packages/cli/test/kafka-tools-partitions.test.ts',
  'packages/log/test/losses-and-moves.test.ts',
  'packages/log/test/transaction-crash.test.ts',
  'packages/raft/test/core/survival.test.ts',
  'test/compat/read-committed.test.ts',
  'test/e2e/damaged-indexes.test.ts',
  'test/e2e/disaster-recovery-page.test.ts',
  'test/e2e/kill-compaction.test.ts',
  'test/e2e/oauth-listeners.test.ts',
  'test/e2e/open-files.test.ts',
  'test/e2e/operations-page.test.ts',
  'test/e2e/registry-acls.test.ts',
  'test/e2e/rolling-security.test.ts',
  'test/e2e/security-page.test.ts',
  'test/sim/balancer/execution-crash.test.ts',
  'test/sim/controller/restored-controller.test.ts',
  'test/sim/damaged-files/metadata/metadata-files.test.ts',
  'test/sim/groups/group-faults.test.ts',
  'test/sim/mirror/exactly-once.test.ts',
  'test/sim/mirror/rejected-batches.test.ts',
  'test/sim/storage/compaction-crash.test.ts',
  'test/sim/storage/corruption.test.ts',
  'test/sim/storage/log-repair.test.ts',
  'test/sim/storage/move-crash.test.ts',
  'test/sim/tiered/restore.test.ts',
  // The two exceptions take milliseconds, and any change to the sources or the docs can break them.
  'test/tooling/!(mutants|shown-code).test.ts',
]

/** Vitest's arguments that leave these tests out, or none with `SAMSA_TEST_THOROUGH=1`. */
export function listFilterArguments(): readonly string[] {
  if (process.env['SAMSA_TEST_THOROUGH'] === '1') return []
  return [`--tags-filter=!${THOROUGH_TAG}`, ...thoroughFiles.map((file) => `--exclude=${file}`)]
}
