/** The journal of one worker process: a line of JSON for each entry, appended synchronously so that it survives SIGKILL. */

/** How a run has ended. An aborted run has the code of its signal's reason. */
export type Result = 'done' | 'failed' | 'rejected' | 'postponed' | `QUEUE_${string}`

/** One call of a handler. Times are from the wall clock, like due times. */
export interface Run {
  readonly worker: string
  readonly index: number
  readonly id: string
  readonly attempt: number
  readonly startMs: number
  /** Both are absent if the worker was killed first. */
  readonly endMs?: number
  readonly result?: Result
}

/** A call of `onError`. */
export interface Report {
  readonly code: string
  readonly message: string
  readonly atMs: number
}

/** A process numbers its runs from 0, in the order of their `start` entries. */
export type Entry =
  | readonly ['start', Omit<Run, 'worker'>]
  | readonly ['end', Pick<Run, 'endMs' | 'result'>, run: number]
  | readonly ['report', Report]

export interface Journal {
  readonly runs: Run[]
  readonly reports: Report[]
}

/** Ignores an incomplete last line, which SIGKILL can leave. */
export function parseJournal(worker: string, text: string): Journal {
  const { runs, reports }: Journal = { runs: [], reports: [] }
  for (const line of text.split('\n').slice(0, -1)) {
    const entry = JSON.parse(line) as Entry
    if (entry[0] === 'start') runs.push({ worker, ...entry[1] })
    else if (entry[0] === 'end') Object.assign(runs[entry[2]]!, entry[1])
    else reports.push(entry[1])
  }
  return { runs, reports }
}
