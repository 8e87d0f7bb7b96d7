import { existsSync, readFileSync, renameSync, writeFileSync } from 'node:fs'
import { isDeepStrictEqual } from 'node:util'
import type { MeasurementResult } from './measure-targets.ts'

/** What the results of one run have in common. */
export interface RunSetup {
  readonly commit: string
  readonly [key: string]: unknown
}

/** The results of a run by the name of their load or operation. With a path, they are saved as they arrive. */
export class SavedRun {
  readonly results: Record<string, MeasurementResult> = {}
  readonly #path: string | undefined
  readonly #setup: RunSetup

  /** Continues from the file if it exists. Throws if it is from other builds, options or another machine. */
  constructor(path: string | undefined, setup: RunSetup) {
    this.#path = path
    this.#setup = JSON.parse(JSON.stringify(setup)) as RunSetup
    if (path === undefined || !existsSync(path)) return
    const saved = JSON.parse(readFileSync(path, 'utf8')) as Partial<
      Pick<SavedRun, 'results'> & { setup: RunSetup }
    >
    if (setup.commit.endsWith('-dirty') || !isDeepStrictEqual(saved.setup, this.#setup))
      throw new Error(
        `${path} is from a run with other packages or options, on another machine or with uncommitted changes: delete it, or name another file with --out`,
      )
    Object.assign(this.results, saved.results)
  }

  add(name: string, result: MeasurementResult): void {
    this.results[name] = result
    if (this.#path === undefined) return
    const text = JSON.stringify({ setup: this.#setup, results: this.results }, null, 2)
    writeFileSync(`${this.#path}.tmp`, `${text}\n`)
    renameSync(`${this.#path}.tmp`, this.#path)
  }
}
