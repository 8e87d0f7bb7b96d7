import { appendFileSync, writeFileSync } from 'node:fs'
import { lineOf, type Operation } from '@samsa/testkit/history'

type WithoutClient<Kind> = Kind extends Operation ? Omit<Kind, 'client' | 'atMs'> : never
type RecordedOperation = WithoutClient<Operation>

/**
 * Writes a history file for `pnpm check:history`. An operation belongs to this recorder's client unless it names
 * its own.
 */
export class Recorder {
  readonly path: string
  readonly #client: string

  constructor(path: string, client: string) {
    this.path = path
    this.#client = client
    writeFileSync(path, '')
  }

  record(operation: RecordedOperation, atMs: number = Date.now()): void {
    appendFileSync(this.path, lineOf({ client: this.#client, ...operation, atMs } as Operation))
  }
}
