import { appendFileSync, writeFileSync } from 'node:fs'
import { lineOf, type Operation } from '@samsa/testkit/history'

type WithoutClient<Kind> = Kind extends Operation ? Omit<Kind, 'client' | 'atMs'> : never
type Told = WithoutClient<Operation>

/** A history as a file, for `pnpm check:history`: of one client, unless operations name theirs. */
export class Recorder {
  readonly path: string
  readonly #client: string

  constructor(path: string, client: string) {
    this.path = path
    this.#client = client
    writeFileSync(path, '')
  }

  tell(operation: Told, atMs: number = Date.now()): void {
    appendFileSync(this.path, lineOf({ client: this.#client, ...operation, atMs } as Operation))
  }
}
