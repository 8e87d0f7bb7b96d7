/**
 * The journal of one worker process: a line of JSON for each entry, appended synchronously so that it survives SIGKILL.
 *
 * Times are microseconds of the machine's monotonic clock, which all processes share. A request's time is taken before
 * it is sent, and a response's after it has arrived, so the leader acted between the two.
 */
import { appendFileSync, openSync } from 'node:fs'
import type { Delivery } from './checks.ts'
import { describeJob, jobAt } from './jobs.ts'

/** Both offsets are inclusive. */
export type Range = readonly [partition: number, firstOffset: number, lastOffset: number]
export type Completion = readonly [type: 'accept' | 'reject', ...Range]

export type Entry =
  /** The handler has succeeded for these jobs. Written before their acknowledgements are sent. */
  | { readonly kind: 'ran'; readonly jobs: readonly number[] }
  | {
      readonly kind: 'delivered'
      readonly connection: number
      readonly sentUs: number
      readonly receivedUs: number
      readonly lockMs: number
      readonly ranges: readonly (readonly [deliveryCount: number, ...Range])[]
    }
  /** `acknowledged` is written before the request, and `confirmed` after a response without an error. */
  | {
      readonly kind: 'acknowledged' | 'confirmed'
      readonly connection: number
      readonly atUs: number
      readonly ranges: readonly Completion[]
    }

export const nowUs = (): number => Number(process.hrtime.bigint() / 1000n)

export class Journal {
  readonly #file: number
  readonly #ran: number[] = []

  constructor(path: string) {
    this.#file = openSync(path, 'a')
  }

  /** The job is written with the next entry, which is its acknowledgement at the latest. */
  addRun(job: number): void {
    this.#ran.push(job)
  }

  append(entry: Entry): void {
    const jobs = this.#ran.splice(0)
    const entries: Entry[] = jobs.length > 0 ? [{ kind: 'ran', jobs }, entry] : [entry]
    appendFileSync(this.#file, entries.map((it) => `${JSON.stringify(it)}\n`).join(''))
  }
}

function* jobsIn([partition, firstOffset, lastOffset]: Range): Generator<number> {
  for (let offset = firstOffset; offset <= lastOffset; offset++) yield jobAt(partition, offset)
}

/** Returns the deliveries in a journal's text. Ignores an incomplete last line, which SIGKILL can leave. */
export function parseJournal(worker: string, text: string): Delivery[] {
  const deliveries: Delivery[] = []
  const ran = new Set<number>()
  /** An acknowledgement belongs to the job's latest delivery on its connection. By connection, then by job. */
  const latest = new Map<number, Map<number, Delivery>>()
  for (const line of text.split('\n').slice(0, -1)) {
    const entry = JSON.parse(line) as Entry
    if (entry.kind === 'ran') {
      for (const job of entry.jobs) ran.add(job)
      continue
    }
    const held = latest.get(entry.connection) ?? new Map<number, Delivery>()
    latest.set(entry.connection, held)
    if (entry.kind === 'delivered') {
      const { sentUs, receivedUs, lockMs } = entry
      for (const [deliveryCount, ...range] of entry.ranges) {
        for (const job of jobsIn(range)) {
          const delivery = {
            job,
            worker,
            deliveryCount,
            sentUs,
            receivedUs,
            lockMs,
            hasRun: false,
            acknowledgement: undefined,
            confirmedUs: Infinity,
          }
          held.set(job, delivery)
          deliveries.push(delivery)
        }
      }
      continue
    }
    for (const [type, ...range] of entry.ranges) {
      for (const job of jobsIn(range)) {
        const delivery = held.get(job)
        if (delivery === undefined)
          throw new Error(`${worker} acknowledges ${describeJob(job)} without having acquired it`)
        delivery.acknowledgement = type
        delivery.hasRun = ran.has(job)
        if (entry.kind === 'confirmed') delivery.confirmedUs = entry.atUs
      }
    }
  }
  return deliveries
}
