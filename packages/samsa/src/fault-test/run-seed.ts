import { type Clock, waitAtMost } from '@samsa/base'
import type * as api from '../../types/testing.d.ts'
import type { HookedCluster, startHookedCluster } from '../testing/hooked-cluster.ts'
import { timeoutError } from '../testing/wait.ts'
import { describeThrown, type Finding, FindingError, notRun } from './finding.ts'
import { formatFault, type PlannedFault } from './plan.ts'
import { explain } from './report/causes.ts'
import { type Coverage, measureCoverage } from './report/untested.ts'
import { type SeedOptions, SeedParts } from './seed-parts.ts'
import { Steps } from './steps.ts'
import type { TimelineEvent } from './timeline.ts'

export type StartCluster = typeof startHookedCluster

export interface Failure extends Finding {
  /** The faults that had hit when the seed failed. */
  readonly plan: readonly PlannedFault[]
  readonly events: readonly TimelineEvent[]
  readonly cause: string | undefined
  /** The last lines that the command has printed. */
  readonly output?: string | undefined
  readonly lastRequests: readonly string[]
}

export interface FinishedSeed {
  readonly result: api.SeedResult
  readonly failure: Failure | undefined
  readonly coverage: Coverage
  /** The cluster or an application in this process may still be running, and would disturb further runs. */
  readonly isLeftRunning: boolean
}

/** Rejects with TESTING_TIMED_OUT if a cluster does not start in time, and kills it should it still start. */
export function waitForStart(
  clock: Clock,
  timeoutMs: number,
  what: string,
  starting: Promise<HookedCluster>,
): Promise<HookedCluster> {
  return waitAtMost(clock, timeoutMs, starting, () => {
    starting.then(({ kafka }) => kafka.kill()).catch(() => {})
    throw timeoutError(`${what} to start`, timeoutMs, 'its nodes are still starting')
  })
}

/** Runs one seed on a cluster of its own, and leaves nothing of that cluster running. */
export async function runSeed(start: StartCluster, options: SeedOptions): Promise<FinishedSeed> {
  const { clock, seed, settings, signal } = options
  signal?.throwIfAborted()
  const startMs = clock.monotonicMs()
  let parts: SeedParts | undefined
  const { timeoutMs } = settings.kafka
  const starting = start(settings.kafka, (request, next) => parts?.intercept(request, next))
  const cluster = await waitForStart(clock, timeoutMs, `the cluster of seed ${seed}`, starting)
  let stopWatching: (() => void) | undefined
  let steps: Steps
  let hasStopped: boolean
  let isKilled: boolean
  try {
    parts = await SeedParts.create(cluster, options)
    steps = new Steps(parts, options)
    stopWatching = watch(parts, options)
    hasStopped = await runSteps(parts, steps)
  } finally {
    const killed = cluster.kafka.kill().then(() => true)
    isKilled = await waitAtMost(clock, timeoutMs, killed, () => false).finally(stopWatching)
  }
  signal?.throwIfAborted()
  const { injector, targets, timeline } = parts
  const finding =
    parts.finding ??
    (isKilled ? undefined : notRun(`The test's cluster did not stop in ${timeoutMs} ms.`).finding)
  const { hits } = injector
  return {
    result: {
      seed,
      outcome: finding?.outcome ?? 'passed',
      faults: steps.plan.map((it) => ({ fault: formatFault(it), hasHit: hits.includes(it) })),
      records: targets.workload.records.length,
      commits: targets.observer.commits.checkedCount,
      duplicates: targets.workload.duplicates,
      durationMs: Math.round(clock.monotonicMs() - startMs),
    },
    failure: finding && {
      ...finding,
      output: targets.instances.output,
      plan: hits,
      events: timeline.select([finding.record, finding.overtaker].flatMap((it) => it?.id ?? [])),
      cause: explain(finding, hits, targets),
      lastRequests: targets.observer.lastRequests,
    },
    coverage: measureCoverage(targets, steps.profile, hits),
    isLeftRunning: !hasStopped || !isKilled,
  }
}

/** Runs the steps until the first finding, and returns whether the application could be stopped. */
async function runSteps(parts: SeedParts, steps: Steps): Promise<boolean> {
  const { injector, targets, timeline, traffic } = parts
  const { clock, control, instances, settings } = targets
  const fail = (error: unknown): void => parts.fail(error)
  if (settings.output !== undefined) traffic.read(settings.output)
  await Promise.race([steps.run(), parts.failed]).catch(fail)
  timeline.close()
  injector.disarm()
  // A restart in progress must finish, or it would start a node after the cluster has stopped.
  const settled = waitAtMost(clock, settings.kafka.timeoutMs, injector.settle(), () => {})
  const [closed] = await Promise.allSettled([instances.close('kill'), settled])
  traffic.close()
  control.close()
  return closed.status === 'fulfilled'
}

/** Ends the seed if the test is aborted, or if an application in this process has an error that nothing catches. */
function watch(parts: SeedParts, { launcher, signal }: SeedOptions): () => void {
  const failWith = (text: string) => (thrown: unknown) =>
    parts.fail(
      new FindingError({ outcome: 'application-failed', text, details: describeThrown(thrown) }),
    )
  const onException = failWith('This process had an uncaught exception.')
  const onRejection = failWith('This process had an unhandled rejection.')
  const onAbort = (): void => parts.fail(signal!.reason)
  if (!launcher.startsProcesses)
    process.on('uncaughtException', onException).on('unhandledRejection', onRejection)
  signal?.addEventListener('abort', onAbort)
  if (signal?.aborted === true) onAbort()
  return () => {
    process.off('uncaughtException', onException).off('unhandledRejection', onRejection)
    signal?.removeEventListener('abort', onAbort)
  }
}
