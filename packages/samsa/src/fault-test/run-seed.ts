import type * as api from '../../types/testing.d.ts'
import type { startHookedCluster } from '../testing/hooked-cluster.ts'
import { describeThrown, type Finding, FindingError } from './finding.ts'
import { formatFault, type PlannedFault } from './plan.ts'
import { explain } from './report/causes.ts'
import { type SeedOptions, SeedRun } from './seed-run.ts'
import type { TimelineEvent } from './timeline.ts'

export type StartCluster = typeof startHookedCluster

export interface Failure extends Finding {
  /** The faults that had hit when the seed failed. */
  readonly plan: readonly PlannedFault[]
  readonly events: readonly TimelineEvent[]
  readonly cause: string | undefined
  readonly lastRequests: readonly string[]
}

export interface FinishedSeed {
  readonly result: api.SeedResult
  readonly failure: Failure | undefined
}

/** Runs one seed on a cluster of its own, and leaves nothing of that cluster running. */
export async function runSeed(start: StartCluster, options: SeedOptions): Promise<FinishedSeed> {
  const { clock, seed, settings } = options
  settings.signal?.throwIfAborted()
  const startMs = clock.monotonicMs()
  let run: SeedRun | undefined
  const cluster = await start(settings.kafka, (request, handle) => run?.intercept(request, handle))
  let finding: Finding | undefined
  try {
    run = await SeedRun.create(cluster, options)
    finding = await runWatched(run, options)
  } finally {
    await cluster.kafka.kill()
  }
  settings.signal?.throwIfAborted()
  const { faults, plan, targets, timeline } = run
  const hit = faults.filter(({ hasHit }) => hasHit).map(({ planned }) => planned)
  return {
    result: {
      seed,
      outcome: finding?.outcome ?? 'passed',
      faults: plan.map((it) => ({ fault: formatFault(it), hasHit: hit.includes(it) })),
      records: targets.workload.records.length,
      duplicates: targets.workload.duplicates,
      durationMs: Math.round(clock.monotonicMs() - startMs),
    },
    failure: finding && {
      ...finding,
      plan: hit,
      events: timeline.select([finding.record, finding.overtaker].flatMap((it) => it?.id ?? [])),
      cause: explain(finding, hit, targets),
      lastRequests: targets.observer.lastRequests,
    },
  }
}

/** Ends the seed if the test is aborted, or if an application in this process has an error that nothing catches. */
async function runWatched(run: SeedRun, options: SeedOptions): Promise<Finding | undefined> {
  const { signal } = options.settings
  const failWith = (text: string) => (thrown: unknown) =>
    run.fail(
      new FindingError({ outcome: 'application-failed', text, details: describeThrown(thrown) }),
    )
  const onException = failWith('The application threw an uncaught exception.')
  const onRejection = failWith('The application left a rejection unhandled.')
  const onAbort = (): void => run.fail(signal!.reason)
  if (!options.launcher.startsProcesses)
    process.on('uncaughtException', onException).on('unhandledRejection', onRejection)
  signal?.addEventListener('abort', onAbort)
  if (signal?.aborted === true) onAbort()
  try {
    return await run.run()
  } finally {
    process.off('uncaughtException', onException).off('unhandledRejection', onRejection)
    signal?.removeEventListener('abort', onAbort)
  }
}
