import { type ChildProcess, fork } from 'node:child_process'
import { once } from 'node:events'
import { fileURLToPath } from 'node:url'
import { campaign, type CampaignReport, type Failure } from './campaign.ts'
import { scenarios } from './scenarios.ts'
import { type Sight, Sightings } from './sightings.ts'

/**
 * Node.js options for the workers: each run allocates a short-lived simulation and thousands of handled errors. Run
 * a seed by itself to get stack traces.
 */
const execArgv: string[] = [
  ...process.execArgv,
  '--max-semi-space-size=64',
  '--stack-trace-limit=0',
]

const SEEDS_PER_ORDER = 3

/** A batch of seeds for one worker. */
export interface Order {
  readonly scenario: string
  readonly seeds: readonly number[]
}

/** A campaign report as a worker sends it to the parent process. */
export interface ToldReport {
  readonly failures: readonly Failure[]
  readonly counts: readonly (readonly [Sight, number])[]
  readonly simulatedMs: number
}

export async function carryOut({ scenario, seeds }: Order): Promise<ToldReport> {
  const known = scenarios.find(({ name }) => name === scenario)!
  const { failures, sightings, simulatedMs } = await campaign(known, seeds)
  return { failures, counts: [...sightings.counts], simulatedMs }
}

/** Runs seeds in parallel in worker processes. A pool of size 1 runs them in this process. */
export class Crew {
  readonly #members: readonly ChildProcess[]
  /** Rejects if a worker exits before the pool is closed. */
  readonly #gone: Promise<never>

  constructor(size: number) {
    const file = fileURLToPath(new URL('crew-member.ts', import.meta.url))
    this.#members = size === 1 ? [] : Array.from({ length: size }, () => fork(file, { execArgv }))
    this.#gone = Promise.race(
      this.#members.map(async (member) => {
        const [code] = (await once(member, 'exit')) as [number | null]
        throw new Error(`A worker process exited unexpectedly with code ${code}.`)
      }),
    )
    this.#gone.catch(() => undefined)
  }

  async play(scenario: string, seeds: readonly number[]): Promise<CampaignReport> {
    const sightings = new Sightings()
    const failures: Failure[] = []
    let simulatedMs = 0
    const add = (report: ToldReport): void => {
      failures.push(...report.failures)
      simulatedMs += report.simulatedMs
      for (const [sight, count] of report.counts) sightings.saw(sight, count)
    }
    if (this.#members.length === 0) add(await carryOut({ scenario, seeds }))
    else await this.#share(scenario, seeds, add)
    failures.sort((one, other) => one.seed - other.seed)
    return { runs: seeds.length, failures, sightings, simulatedMs }
  }

  /** Some seeds take much longer than others, so each worker gets the next few seeds when it finishes. */
  async #share(
    scenario: string,
    seeds: readonly number[],
    add: (report: ToldReport) => void,
  ): Promise<void> {
    let next = 0
    const work = async (member: ChildProcess): Promise<void> => {
      while (next < seeds.length) {
        const order = { scenario, seeds: seeds.slice(next, next + SEEDS_PER_ORDER) }
        next += SEEDS_PER_ORDER
        add(await Promise.race([ask(member, order), this.#gone]))
      }
    }
    await Promise.all(this.#members.map(work))
  }

  dismiss(): void {
    for (const member of this.#members) member.disconnect()
  }
}

async function ask(member: ChildProcess, order: Order): Promise<ToldReport> {
  member.send(order)
  const [report] = (await once(member, 'message')) as [ToldReport]
  return report
}
