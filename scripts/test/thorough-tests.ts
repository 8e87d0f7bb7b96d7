/** The tests that `pnpm test` leaves to `pnpm suite thorough`. test/README.md says which kinds belong here. */

/** Marks a single test or suite: `test(name, { tags: 'thorough' }, …)`. */
export const THOROUGH_TAG = 'thorough'

/** Whole files are listed instead of tagged, so that `pnpm test` does not even load them. */
export const thoroughFiles: readonly string[] = [
  'bench/test/sink.test.ts',
  'packages/cli/test/backup-commands.test.ts',
  'packages/cli/test/debug-commands.test.ts',
  'packages/cli/test/docs-command.test.ts',
  'packages/cli/test/kafka-tools-partitions.test.ts',
  'packages/cli/test/schema-check-files.test.ts',
  'packages/cli/test/secured-dev.test.ts',
  'packages/coordinator/test/large-groups.test.ts',
  'packages/log/test/losses-and-moves.test.ts',
  'packages/log/test/transaction-crash.test.ts',
  'packages/operator/test/cluster/kills.test.ts',
  'packages/operator/test/rolling/draining.test.ts',
  'packages/operator/test/topics/bidirectional-simulation.test.ts',
  'packages/raft/test/core/every-short-log.test.ts',
  'packages/raft/test/core/survival.test.ts',
  'packages/replica/test/follower/invalid-responses.test.ts',
  'packages/testkit/test/conformance-real.test.ts',
  'packages/testkit/test/sim-disk.test.ts',
  'test/compat/read-committed.test.ts',
  'test/compat/tool-nodes.test.ts',
  'test/e2e/bridge-extensions.test.ts',
  'test/e2e/clusters-page.test.ts',
  'test/e2e/compute-threads.test.ts',
  'test/e2e/damaged-indexes.test.ts',
  'test/e2e/disaster-recovery-page.test.ts',
  'test/e2e/kill-compaction.test.ts',
  'test/e2e/log-directories.test.ts',
  'test/e2e/log-start.test.ts',
  'test/e2e/oauth-listeners.test.ts',
  'test/e2e/open-files.test.ts',
  'test/e2e/operations-page.test.ts',
  'test/e2e/record-streams.test.ts',
  'test/e2e/registry-acls.test.ts',
  'test/e2e/reported-problems.test.ts',
  'test/e2e/rolling-security.test.ts',
  'test/e2e/security-page.test.ts',
  'test/e2e/service-commands.test.ts',
  'test/e2e/stalled-peers.test.ts',
  'test/sim/balancer/execution-crash.test.ts',
  'test/sim/controller/lost-metadata.test.ts',
  'test/sim/controller/restored-controller.test.ts',
  'test/sim/damaged-files/metadata/metadata-files.test.ts',
  'test/sim/damaged-files/sample.test.ts',
  'test/sim/groups/group-faults.test.ts',
  'test/sim/mirror/campaign.test.ts',
  'test/sim/mirror/exactly-once.test.ts',
  'test/sim/mirror/rejected-batches.test.ts',
  'test/sim/mirror/switch-check.test.ts',
  'test/sim/mirror/topic-sync.test.ts',
  'test/sim/node/aborted-start.test.ts',
  'test/sim/operator/campaign.test.ts',
  'test/sim/replication/throttles.test.ts',
  'test/sim/storage/compaction-crash.test.ts',
  'test/sim/storage/corruption.test.ts',
  'test/sim/storage/log-repair.test.ts',
  'test/sim/storage/move-crash.test.ts',
  'test/sim/storage/open-files.test.ts',
  'test/sim/tiered/restore.test.ts',
  // The two exceptions take milliseconds, and any change to the sources or the docs can break them.
  'test/tooling/!(mutants|shown-code).test.ts',
]

/** Vitest's arguments that leave these tests out, or none with `SAMSA_TEST_THOROUGH=1`. */
export function listFilterArguments(): readonly string[] {
  if (process.env['SAMSA_TEST_THOROUGH'] === '1') return []
  return [`--tags-filter=!${THOROUGH_TAG}`, ...thoroughFiles.map((file) => `--exclude=${file}`)]
}
