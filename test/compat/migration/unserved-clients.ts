import { type ChildProcessWithoutNullStreams, spawn } from 'node:child_process'
import { createWriteStream } from 'node:fs'
import { join } from 'node:path'
import { createInterface } from 'node:readline'
import { fileURLToPath } from 'node:url'
import { ServerClasses } from '../support/server-classes.ts'
import { WAIT_MS_MAX } from './cluster-admin.ts'
import type { MixedCluster } from './mixed-cluster.ts'

const source = fileURLToPath(new URL('Unserved.java', import.meta.url))

/** Java clients for transactions and for consumer, share and streams groups. See `Unserved.java` for the commands. */
export class UnservedClients implements Disposable {
  readonly #child: ChildProcessWithoutNullStreams
  readonly #answers: AsyncIterator<string>

  private constructor(child: ChildProcessWithoutNullStreams) {
    this.#child = child
    this.#answers = createInterface({ input: child.stdout })[Symbol.asyncIterator]()
  }

  static async start({ bootstrap, folder, kit }: MixedCluster): Promise<UnservedClients> {
    const { options } = await ServerClasses.of(kit)
    const child = spawn(join(kit, 'kafka'), [
      'java',
      ...options,
      '-Xmx256m',
      source,
      bootstrap,
      folder,
    ])
    child.stderr.pipe(createWriteStream(join(folder, 'clients.log')))
    return new UnservedClients(child)
  }

  async ask(command: string): Promise<string> {
    this.#child.stdin.write(`${command}\n`)
    const timer = setTimeout(() => this.#child.kill('SIGKILL'), WAIT_MS_MAX)
    const answer = await this.#answers.next().finally(() => clearTimeout(timer))
    if (answer.done === true) throw new Error(`no response to "${command}"`)
    return answer.value
  }

  /** Sends a command and returns its response. Throws if the response is not `expected`. */
  async expect(command: string, expected: string): Promise<string> {
    const answer = await this.ask(command)
    if (answer !== expected)
      throw new Error(`"${command}" returned "${answer}", expected "${expected}"`)
    return answer
  }

  async do(...commands: readonly string[]): Promise<void> {
    for (const command of commands) await this.expect(command, 'done')
  }

  [Symbol.dispose](): void {
    this.#child.kill('SIGKILL')
  }
}
