import { type ChildProcess, fork } from 'node:child_process'
import { once } from 'node:events'
import { fileURLToPath } from 'node:url'
import { runQuorumCampaign, type CampaignReport, type ScenarioFailure } from './campaign.ts'
import { scenarios } from './scenarios.ts'
import { type CoverageEvent, EventCoverage } from './event-coverage.ts'

/**
 * Node.js options that speed up the worker processes. Simulations create many short-lived objects and thousands of
 * handled errors, so the young generation is large and stack traces are off. Run a single seed to get stack traces.
 */
const execArgv: string[] = [
  ...process.execArgv,
  '--max-semi-space-size=64',
  '--stack-trace-limit=0',
]

const SEEDS_PER_BATCH = 3

export interface SeedBatch {
  readonly scenario: string
  readonly seeds: readonly number[]
}

/** The results of a batch of seeds, as a worker process sends them to the parent. */
export interface WorkerReport {
  readonly failures: readonly ScenarioFailure[]
  readonly counts: readonly (readonly [CoverageEvent, number])[]
  readonly simulatedMs: number
}

export async function runSeedBatch({ scenario, seeds }: SeedBatch): Promise<WorkerReport> {
  const known = scenarios.find(({ name }) => name === scenario)!
  const { failures, coverage, simulatedMs } = await runQuorumCampaign(known, seeds)
  return { failures, counts: [...coverage.counts], simulatedMs }
}

/** Runs seeds in parallel in worker processes. A pool of size 1 runs them in this process. */
export class WorkerPool {
  readonly #workers: readonly ChildProcess[]
  /** Rejects if a worker exits before the pool is closed. */
  readonly #workerExited: Promise<never>

  constructor(size: number) {
    const file = fileURLToPath(new URL('campaign-worker.ts', import.meta.url))
    this.#workers = size === 1 ? [] : Array.from({ length: size }, () => fork(file, { execArgv }))
    this.#workerExited = Promise.race(
      this.#workers.map(async (worker) => {
        const [code] = (await once(worker, 'exit')) as [number | null]
        throw new Error(`A worker process exited unexpectedly with code ${code}.`)
      }),
    )
    this.#workerExited.catch(() => undefined)
  }

  async play(scenario: string, seeds: readonly number[]): Promise<CampaignReport> {
    const coverage = new EventCoverage()
    const failures: ScenarioFailure[] = []
    let simulatedMs = 0
    const add = (report: WorkerReport): void => {
      failures.push(...report.failures)
      simulatedMs += report.simulatedMs
      for (const [event, count] of report.counts) coverage.countEvent(event, count)
    }
    if (this.#workers.length === 0) add(await runSeedBatch({ scenario, seeds }))
    else await this.#share(scenario, seeds, add)
    failures.sort((one, other) => one.seed - other.seed)
    return { runs: seeds.length, failures, coverage, simulatedMs }
  }

  /** Some seeds take much longer than others, so each worker gets the next few seeds when it finishes. */
  async #share(
    scenario: string,
    seeds: readonly number[],
    add: (report: WorkerReport) => void,
  ): Promise<void> {
    let next = 0
    const work = async (worker: ChildProcess): Promise<void> => {
      while (next < seeds.length) {
        const batch = { scenario, seeds: seeds.slice(next, next + SEEDS_PER_BATCH) }
        next += SEEDS_PER_BATCH
        add(await Promise.race([runInWorker(worker, batch), this.#workerExited]))
      }
    }
    await Promise.all(this.#workers.map(work))
  }

  close(): void {
    for (const worker of this.#workers) worker.disconnect()
  }
}

async function runInWorker(worker: ChildProcess, batch: SeedBatch): Promise<WorkerReport> {
  worker.send(batch)
  const [report] = (await once(worker, 'message')) as [WorkerReport]
  return report
}
