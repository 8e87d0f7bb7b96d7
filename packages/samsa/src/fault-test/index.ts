/** The entry point of `fault-test.cjs`, which `faultTest` and `samsa fault-test` load (docs/adr/0045-fault-tests.md). */
import { BrokerError } from '@samsa/base'
import { NodeClock } from '@samsa/base/node'
import type * as api from '../../types/testing.d.ts'
import { checkFunction } from '../options.ts'
import { holdingProcess } from '../testing/process-hold.ts'
import { createFunctionLauncher } from './application/function-launcher.ts'
import type { Launcher } from './application/launcher.ts'
import { formatFault } from './plan.ts'
import { formatFailure, formatSeed, formatSuccess } from './report/format-report.ts'
import { type Failure, runSeed, type StartCluster } from './run-seed.ts'
import type { SeedOptions } from './seed-parts.ts'
import { type FaultTestSettings, resolveSettings } from './settings.ts'
import { shrink, type Shrunk } from './shrink.ts'

export { createCommandLauncher } from './application/command-launcher.ts'
export { createRecord, findId, orderedKeyOf, resolveSettings } from './settings.ts'

/** The time for runs of smaller plans. */
const SHRINK_MS_MAX = 30_000

class FaultTestError extends BrokerError implements api.FaultTestError {
  override readonly name = 'FaultTestError'
  readonly code: 'TESTING_GUARANTEE_BROKEN' | 'TESTING_INCONCLUSIVE'
  declare readonly result: api.FaultTestResult

  constructor(code: api.FaultTestError['code'], result: api.FaultTestResult) {
    super(result.report)
    this.code = code
    // Test runners print an error's enumerable fields, which would repeat the report.
    Object.defineProperty(this, 'result', { value: result })
  }
}

export interface CheckedResult {
  readonly result: api.FaultTestResult
  /** The application has broken its guarantee. If a test fails without that, it has shown nothing about faults. */
  readonly isBroken: boolean
}

export async function runFaultTest(
  options: api.FaultTestOptions,
  start: StartCluster,
): Promise<api.FaultTestResult> {
  const settings = resolveSettings(options)
  checkFunction('faultTest', 'start', (options as { readonly start: unknown }).start)
  const { result, isBroken } = await runSeeds(settings, createFunctionLauncher(options), start)
  if (result.outcome === 'passed') return result
  throw new FaultTestError(isBroken ? 'TESTING_GUARANTEE_BROKEN' : 'TESTING_INCONCLUSIVE', result)
}

/** Runs seeds until one does not pass. */
export function runSeeds(
  settings: FaultTestSettings,
  launcher: Launcher,
  start: StartCluster,
): Promise<CheckedResult> {
  return holdingProcess(runAll(settings, launcher, start))
}

async function runAll(
  settings: FaultTestSettings,
  launcher: Launcher,
  start: StartCluster,
): Promise<CheckedResult> {
  const { log, plan, signal } = settings
  const clock = new NodeClock({ holdsProcess: false })
  const seeds: api.SeedResult[] = []
  let index = 0
  const nextIndex = (): number => index++
  for (const seed of settings.seeds) {
    const options = { settings, launcher, clock, seed, plan, nextIndex, log, signal }
    const { result, failure, isLeftRunning } = await runSeed(start, options)
    seeds.push(result)
    log(formatSeed(result))
    if (failure === undefined) continue
    // A seed whose faults all miss counts for nothing, but the others may still test the application.
    const mayHit =
      seeds.length < settings.seeds.length || seeds.some((it) => it.outcome === 'passed')
    if (failure.outcome === 'no-fault-hit' && plan === undefined && mayHit) continue
    const isBroken = breaksGuarantee(failure)
    const canRerun = isBroken && !isLeftRunning && failure.outcome !== 'application-failed'
    const shrunk =
      settings.shrinks && canRerun
        ? await shrinkInTime(failure, start, options)
        : { failure, runs: 0, failures: 0 }
    const report = formatFailure(result, shrunk, launcher)
    const smallest = shrunk.failure.plan.map(formatFault)
    return { isBroken, result: { outcome: failure.outcome, seeds, plan: smallest, report } }
  }
  const report = formatSuccess(settings, seeds)
  return { isBroken: false, result: { outcome: 'passed', seeds, report } }
}

function shrinkInTime(
  failure: Failure,
  start: StartCluster,
  options: SeedOptions,
): Promise<Shrunk> {
  const { clock, log, seed, settings } = options
  log(`seed ${seed}: ${failure.text}`)
  const timeout = new AbortController()
  // A stall takes the whole timeout to show, so it can be repeated only if that is short.
  const isTooSlow = failure.outcome === 'no-progress' && settings.timeoutMs >= SHRINK_MS_MAX
  const timer = clock.setTimer(SHRINK_MS_MAX, () => timeout.abort())
  const signal = AbortSignal.any([timeout.signal, ...(options.signal ? [options.signal] : [])])
  const shrunk = shrink(failure, async (plan) => {
    if (isTooSlow) throw new Error('there is no time for another run')
    log(`seed ${seed}: trying ${plan.map(formatFault).join(', ') || 'no faults'}`)
    const finished = await runSeed(start, { ...options, plan, signal, log: () => {} })
    if (finished.isLeftRunning) throw new Error('the application has not stopped')
    return finished.failure
  })
  return shrunk.finally(() => timer.cancel())
}

function breaksGuarantee({ outcome, plan }: Failure): boolean {
  if (outcome === 'application-failed') return plan.length > 0
  return ['committed-early', 'lost', 'repeated', 'reordered', 'no-progress'].includes(outcome)
}
