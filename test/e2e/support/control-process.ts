import { type ChildProcessWithoutNullStreams, spawn } from 'node:child_process'
import { once } from 'node:events'
import { mkdtempSync, readdirSync, rmSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { createInterface } from 'node:readline'
import { fileURLToPath } from 'node:url'
import { endProcess } from '../../support/end-process.ts'

export const LAUNCHER: string = fileURLToPath(
  new URL('../../../packages/cli/bin/start.mjs', import.meta.url),
)

export interface ControlResponse {
  readonly id: unknown
  readonly result?: unknown
  readonly error?: { readonly code: string; readonly message: string }
}

export interface StartedCluster {
  readonly version: string
  readonly brokers: string[]
  readonly clusterId: string
  readonly nodes: readonly { readonly id: number; readonly broker: string }[]
}

export interface ControlProcessOptions {
  readonly program?: string
  readonly args?: readonly string[]
  /** A command that runs Node.js with its own stdin and stdout. */
  readonly wrapper?: readonly string[]
  /** The process's temporary directory. By default it gets a new one. */
  readonly temporary?: string
}

/** A `samsa test-cluster` process, driven as a test in another language would. */
export class ControlProcess {
  readonly child: ChildProcessWithoutNullStreams
  readonly temporary: string
  /** Resolves with the exit code. */
  readonly exited: Promise<number | null>
  /** The lines of stdout that no request was waiting for. */
  readonly strayLines: string[] = []
  stderr: string = ''
  readonly #waiting = new Map<unknown, PromiseWithResolvers<ControlResponse>>()
  #lastId = 0

  constructor({
    program = LAUNCHER,
    args = [],
    wrapper = [],
    temporary,
  }: ControlProcessOptions = {}) {
    this.temporary = temporary ?? mkdtempSync(join(tmpdir(), 'samsa-control-'))
    const [command = '', ...words] = [
      ...wrapper,
      process.execPath,
      program,
      'test-cluster',
      ...args,
    ]
    this.child = spawn(command, words, { env: { ...process.env, TMPDIR: this.temporary } })
    this.exited = once(this.child, 'exit').then(() => this.child.exitCode)
    this.child.stdin.on('error', () => {})
    this.child.stderr.setEncoding('utf8').on('data', (text: string) => (this.stderr += text))
    createInterface(this.child.stdout)
      .on('line', (line) => this.#receive(line))
      .on('close', () => {
        for (const { reject } of this.#waiting.values())
          reject(new Error(`samsa test-cluster has exited: ${this.stderr}`))
      })
  }

  /** The names of the nodes' temporary directories. */
  listFiles(): string[] {
    return readdirSync(this.temporary).filter((name) => name.startsWith('samsa-'))
  }

  /** Writes the line as it is, and waits for a response with this ID. */
  send(line: string | Uint8Array, id: unknown): Promise<ControlResponse> {
    const response = Promise.withResolvers<ControlResponse>()
    this.#waiting.set(id, response)
    this.child.stdin.write(line)
    this.child.stdin.write('\n')
    return response.promise
  }

  request(method: string, params?: unknown): Promise<ControlResponse> {
    const id = ++this.#lastId
    return this.send(JSON.stringify({ id, method, params }), id)
  }

  /** Rejects with an error whose message is `CODE: message`. */
  async call<Result = unknown>(method: string, params?: unknown): Promise<Result> {
    const { result, error } = await this.request(method, params)
    if (error !== undefined) throw new Error(`${error.code}: ${error.message}`)
    return result as Result
  }

  startKafka(options: object = {}): Promise<StartedCluster> {
    return this.call('startKafka', { timeoutMs: 60_000, ...options })
  }

  async close(): Promise<void> {
    this.child.stdin.destroy()
    await endProcess(this.child, 'SIGTERM')
    rmSync(this.temporary, { recursive: true, force: true })
  }

  #receive(line: string): void {
    const response = line.startsWith('{"id":') ? (JSON.parse(line) as ControlResponse) : undefined
    const waiting = this.#waiting.get(response?.id)
    if (response === undefined || waiting === undefined) return void this.strayLines.push(line)
    this.#waiting.delete(response.id)
    waiting.resolve(response)
  }
}
