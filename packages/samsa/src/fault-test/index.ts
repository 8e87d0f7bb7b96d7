/** The entry point of `fault-test.cjs`, which `faultTest` and `samsa fault-test` load (docs/adr/0045-fault-tests.md). */
import { BrokerError, waitAtMost } from '@samsa/base'
import { NodeClock } from '@samsa/base/node'
import type * as api from '../../types/testing.d.ts'
import { checkFunction } from '../options.ts'
import { holdingProcess } from '../testing/process-hold.ts'
import { createCommandLauncher } from './application/command-launcher.ts'
import { createFunctionLauncher, formatPlanOption } from './application/function-launcher.ts'
import type { Launcher } from './application/launcher.ts'
import { formatFault } from './plan.ts'
import { formatFailure, formatSeed, formatSuccess, formatUntested } from './report/format-report.ts'
import { type Coverage, listChecksOff, listMissedSituations } from './report/untested.ts'
import { type Failure, runSeed, type StartCluster, waitForStart } from './run-seed.ts'
import { Schemas } from './schemas.ts'
import type { SeedOptions } from './seed-parts.ts'
import { type FaultTestSettings, resolveSettings } from './settings.ts'
import { shrink, type Shrunk } from './shrink.ts'
import { startWatchdog, type Watchdog } from './watchdog.ts'

export { createCommandLauncher }
export { listWithShell, submitWithShell } from './application/shell-commands.ts'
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
  options: api.FaultTestOptions | api.CommandFaultTestOptions,
  start: StartCluster,
): Promise<api.FaultTestResult> {
  const settings = resolveSettings(options)
  const { result, isBroken } = await runSeeds(settings, createLauncher(options), start)
  if (result.outcome === 'passed') return result
  throw new FaultTestError(isBroken ? 'TESTING_GUARANTEE_BROKEN' : 'TESTING_INCONCLUSIVE', result)
}

function createLauncher(
  options: Partial<api.FaultTestOptions & api.CommandFaultTestOptions>,
): Launcher {
  const { command, input, output, start, stored, submit } = options
  if (command === undefined) {
    checkFunction('faultTest', 'start', start)
    return createFunctionLauncher(options as api.FaultTestOptions)
  }
  if (start !== undefined) throw new TypeError('faultTest: set either start or command.')
  if (!Array.isArray(command) || !command[0] || command.some((word) => typeof word !== 'string'))
    throw new TypeError("faultTest: command must look like ['node', 'main.js'].")
  if ((input ?? submit) === undefined || (output ?? stored) === undefined)
    throw new TypeError('faultTest: a command needs input or submit, and output or stored.')
  return createCommandLauncher({
    command,
    environment: process.env,
    onLine() {},
    formatRepeat: formatPlanOption,
  })
}

/** Runs seeds until one does not pass. */
export async function runSeeds(
  settings: FaultTestSettings,
  launcher: Launcher,
  start: StartCluster,
): Promise<CheckedResult> {
  const clock = new NodeClock({ holdsProcess: false })
  const blockedMsMax = Math.max(settings.timeoutMs, settings.kafka.timeoutMs)
  const watchdog = startWatchdog(clock, blockedMsMax, settings.seeds[0]!)
  try {
    const run = { settings, launcher, start, clock, watchdog }
    return await holdingProcess(settings.hasRegistry ? runWithRegistry(run) : runAll(run))
  } finally {
    watchdog.stop()
  }
}

interface Run extends Pick<SeedOptions, 'settings' | 'launcher' | 'clock'> {
  readonly start: StartCluster
  readonly watchdog: Watchdog
}

/** The registry has a node of its own, so that no fault hits it, and cached schema IDs stay valid in all seeds. */
async function runWithRegistry(run: Run): Promise<CheckedResult> {
  const { clock, settings, start } = run
  const { timeoutMs } = settings.kafka
  const starting = start({ storage: 'memory', with: ['registry'], timeoutMs }, () => undefined)
  const { kafka } = await waitForStart(clock, timeoutMs, 'the schema registry', starting)
  try {
    return await runAll(run, await Schemas.open(kafka.urlOf('registry'), settings))
  } finally {
    await waitAtMost(clock, timeoutMs, kafka.stop(), () =>
      settings.log(`the schema registry did not stop in ${timeoutMs} ms`),
    )
  }
}

async function runAll(
  { settings, launcher, start, clock, watchdog }: Run,
  schemas?: Schemas,
): Promise<CheckedResult> {
  const { log, plan, signal } = settings
  const seeds: api.SeedResult[] = []
  const covered: Coverage[] = []
  const listUntested = (): readonly string[] => [
    ...listChecksOff(settings, covered),
    ...listMissedSituations(settings, covered, launcher.startsProcesses),
  ]
  let index = 0
  const nextIndex = (): number => index++
  for (const seed of settings.seeds) {
    watchdog.beginSeed(seed)
    const options = { settings, launcher, clock, schemas, seed, plan, nextIndex, log, signal }
    const { result, failure, coverage, isLeftRunning } = await runSeed(start, options)
    seeds.push(result)
    covered.push(coverage)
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
    // A failure ends the test before most situations arise, so listing them would only bury the finding.
    const report =
      formatFailure(result, shrunk, launcher) +
      formatUntested(isBroken ? listChecksOff(settings, covered) : [])
    const smallest = shrunk.failure.plan.map(formatFault)
    return {
      isBroken,
      result: { outcome: failure.outcome, seeds, plan: smallest, untested: listUntested(), report },
    }
  }
  const untested = listUntested()
  const report = formatSuccess(settings, seeds) + formatUntested(untested)
  return { isBroken: false, result: { outcome: 'passed', seeds, untested, report } }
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
