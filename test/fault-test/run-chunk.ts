import { spawn } from 'node:child_process'
import { once } from 'node:events'
import { join } from 'node:path'
import { createInterface } from 'node:readline'
import { text } from 'node:stream/consumers'
import type { Outcome, Version } from './programs/program.ts'

/** Only a fault test that hangs takes this long, because it limits each of its own waits. */
const SEED_MS_MAX = 300_000

/** One version of a program, ready to run. */
export interface Subject {
  readonly name: string
  readonly version: Version
  /** The directory of the package under test. */
  readonly samsa: string
  /** The arguments of `samsa fault-test`; undefined for a program that runs in the test's process. */
  readonly commandArguments: readonly string[] | undefined
}

export interface FinishedSeed {
  readonly seed: number
  readonly outcome: Outcome
  readonly seconds: number
  readonly faultsPlanned: number
  readonly faultsHit: number
  /** After a failure, the seed's lines of progress and the report. */
  readonly report: string
}

/** Runs consecutive seeds in one child process. The result ends with the first seed that did not pass. */
export async function runChunk(
  subject: Subject,
  first: number,
  count: number,
): Promise<readonly FinishedSeed[]> {
  const child = spawn(process.execPath, listArguments(subject, first, count), {
    stdio: ['ignore', 'pipe', 'pipe'],
  })
  // A seed that hangs must not get the time of all the seeds after it.
  const timer = setTimeout(() => child.kill('SIGKILL'), SEED_MS_MAX)
  let log = ''
  createInterface({ input: child.stderr }).on('line', (line) => {
    log += `${line}\n`
    if (/^seed \d+: [a-z-]+ in /.test(line)) timer.refresh()
  })
  const [report] = await Promise.all([text(child.stdout), once(child, 'close')])
  clearTimeout(timer)
  const finished: FinishedSeed[] = []
  for (let seed = first; seed < first + count; seed++) {
    const lines = log.match(new RegExp(`(?<=^seed ${seed}: ).*`, 'gm')) ?? []
    const result = parseSeed(seed, lines)
    if (result.outcome === 'passed') finished.push({ ...result, report: '' })
    else {
      const ending = `The process ended with ${child.signalCode ?? `code ${child.exitCode}`}.`
      const parts = result.outcome === 'not-run' ? [log, report, ending] : [...lines, '', report]
      return [...finished, { ...result, report: parts.join('\n') }]
    }
  }
  return finished
}

function listArguments(subject: Subject, first: number, count: number): readonly string[] {
  const { commandArguments, name, samsa, version } = subject
  if (commandArguments === undefined) {
    const script = join(import.meta.dirname, 'call-fault-test.ts')
    return [script, samsa, name, version, String(first), String(count)]
  }
  const seeds = ['--seed', String(first), '--seeds', String(count), '--no-shrink']
  return [join(samsa, 'samsa.mjs'), 'fault-test', ...seeds, ...commandArguments]
}

/** A seed prints its plan first, and last a line such as `passed in 1.2 s (…; never hit: outage:Fetch:1)`. */
function parseSeed(seed: number, lines: readonly string[]): Omit<FinishedSeed, 'report'> {
  const last = lines.at(-1) ?? ''
  const [, outcome = 'not-run', seconds = '0'] = /^([a-z-]+) in ([\d.]+) s /.exec(last) ?? []
  const faultsPlanned = countFaults(lines.find((line) => /^[a-z-]+:/.test(line)) ?? '')
  const faultsHit = faultsPlanned - countFaults(last)
  return { seed, outcome: outcome as Outcome, seconds: Number(seconds), faultsPlanned, faultsHit }
}

function countFaults(line: string): number {
  return line.match(/[a-z-]+:\w+:\d+/g)?.length ?? 0
}
