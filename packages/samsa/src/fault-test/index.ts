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
import { type FaultTestSettings, resolveSettings } from './settings.ts'
import { shrink } from './shrink.ts'

export { createCommandLauncher } from './application/command-launcher.ts'
export { createRecord, findId, orderedKeyOf, resolveSettings } from './settings.ts'

/** No further run of a smaller plan starts after this time. */
const SHRINK_MS_MAX = 30_000

class FaultTestError extends BrokerError implements api.FaultTestError {
  override readonly name = 'FaultTestError'
  readonly code: api.FaultTestError['code']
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
  const { guarantees, log, plan } = settings
  const clock = new NodeClock({ holdsProcess: false })
  const seeds: api.SeedResult[] = []
  for (const seed of settings.seeds) {
    const options = { settings, launcher, clock, seed, plan, log }
    const { result, failure } = await runSeed(start, options)
    seeds.push(result)
    log(formatSeed(result))
    if (failure === undefined) continue
    const isBroken = breaksGuarantee(failure)
    // An application in this process that has thrown or has not stopped may disturb further runs.
    const canShrink = settings.shrinks && isBroken && failure.outcome !== 'application-failed'
    const endMs = clock.monotonicMs() + SHRINK_MS_MAX
    if (canShrink) log(`seed ${seed}: ${failure.text}`)
    const shrunk = await shrink(failure, {
      // One more wait for progress would exceed the time by itself.
      hasTime: () =>
        canShrink &&
        clock.monotonicMs() + (failure.outcome === 'no-progress' ? settings.timeoutMs : 0) < endMs,
      run: async (smaller) => {
        log(`seed ${seed}: trying ${smaller.map(formatFault).join(', ') || 'no faults'}`)
        return (await runSeed(start, { ...options, plan: smaller, log: () => {} })).failure
      },
    })
    const report = formatFailure(result, shrunk, launcher)
    const smallest = shrunk.failure.plan.map(formatFault)
    return { isBroken, result: { outcome: failure.outcome, seeds, plan: smallest, report } }
  }
  const report = formatSuccess(guarantees, seeds)
  return { isBroken: false, result: { outcome: 'passed', seeds, report } }
}

function breaksGuarantee({ outcome, plan }: Failure): boolean {
  if (outcome === 'application-failed') return plan.length > 0
  return ['committed-early', 'lost', 'repeated', 'reordered', 'no-progress'].includes(outcome)
}
