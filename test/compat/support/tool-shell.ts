import { spawn, type ChildProcessWithoutNullStreams } from 'node:child_process'
import type { Socket } from 'node:net'
import { createInterface } from 'node:readline'
import { installKafka, type KafkaRelease } from '../../peers/kafka.ts'
import { endProcess } from '../../support/end-process.ts'
import type { ToolOutcome, ToolStep } from './apache-tools.ts'
import { javaProgram } from './java-program.ts'

const STEP_MS_MAX = 90_000
/**
 * Some tools exit without closing their clients, which then keep reconnecting to brokers that have stopped. Fifty of
 * them take half a core, so a JVM with more threads than this is not reused.
 */
const IDLE_THREADS_MAX = 8

/** The values for the `BOOTSTRAP`, `CONTROLLER` and `FOLDER` placeholders in a tool's arguments. */
export interface ToolPlaceholders {
  readonly bootstrap: string
  readonly controller: string
  readonly directory: string
}

/**
 * Runs Apache Kafka's command-line tools sequentially in one JVM, which is ten times faster than a process per
 * tool.
 */
export class ToolShell {
  /**
   * Idle JVMs for running Apache Kafka's tools, kept for reuse by the next test. They exit with this process, when
   * their stdin closes.
   */
  static readonly #idle: ToolShell[] = []
  readonly #child: ChildProcessWithoutNullStreams
  readonly #kafka: KafkaRelease
  readonly #responses: AsyncIterator<string>
  #last: Promise<unknown>
  #threadCount = 0

  private constructor(child: ChildProcessWithoutNullStreams, kafka: KafkaRelease) {
    this.#child = child
    this.#kafka = kafka
    this.#responses = createInterface({ input: child.stdout })[Symbol.asyncIterator]()
    this.#last = Promise.resolve()
  }

  static async start(): Promise<ToolShell> {
    const idle = ToolShell.#idle.pop()
    if (idle !== undefined) {
      for (const handle of idle.#handles) handle.ref()
      return idle
    }
    const child = spawn(...(await javaProgram('ToolShell', ['-Xmx256m'])))
    child.stdin.on('error', () => {})
    child.stderr.resume()
    return new ToolShell(child, await installKafka())
  }

  /** Runs a tool or main class after the earlier ones have finished. Rejects if the JVM has exited. */
  run(step: ToolStep, side: ToolPlaceholders): Promise<ToolOutcome> {
    const outcome = this.#last.then(() => this.#run(step, side))
    this.#last = outcome.catch(() => undefined)
    return outcome
  }

  async #run(
    { tool, arguments: args, stdin }: ToolStep,
    { bootstrap, controller, directory }: ToolPlaceholders,
  ): Promise<ToolOutcome> {
    const argv = args.map((word) =>
      word
        .replaceAll('BOOTSTRAP', bootstrap)
        .replaceAll('CONTROLLER', controller)
        .replaceAll('FOLDER', directory),
    )
    return (await this.#send(tool, { arguments: argv, stdin })) as ToolOutcome
  }

  /** Runs a tool with exactly these arguments. `output` is its stdout, and `errors` its stderr and log. */
  runWithSeparateStreams(
    tool: string,
    argv: readonly string[],
    stdin: string,
  ): Promise<ToolOutcome & { readonly errors: string }> {
    const outcome = this.#last.then(() =>
      this.#send(tool, { arguments: argv, stdin, separatesStreams: true }),
    )
    this.#last = outcome.catch(() => undefined)
    return outcome as Promise<ToolOutcome & { readonly errors: string }>
  }

  async #send(tool: string, input: object): Promise<unknown> {
    const command = { main: this.#kafka.mainClassOf(tool) ?? tool, ...input }
    this.#child.stdin.write(`${JSON.stringify(command)}\n`)
    const timer = setTimeout(() => this.#child.kill('SIGKILL'), STEP_MS_MAX)
    const response = await this.#responses.next().finally(() => clearTimeout(timer))
    if (response.done === true) throw new Error(`the tool JVM exited while running ${tool}`)
    const { threads, ...outcome } = JSON.parse(response.value) as { threads: number }
    this.#threadCount = threads
    return outcome
  }

  /** Releases the JVM that runs Apache Kafka's tools, so that the next `start` can reuse it. */
  async close(): Promise<void> {
    await this.#last
    const hasEnded =
      this.#child.killed || this.#child.exitCode !== null || this.#child.signalCode !== null
    if (hasEnded || ToolShell.#idle.includes(this)) return
    if (this.#threadCount > IDLE_THREADS_MAX) return void (await endProcess(this.#child, 'SIGKILL'))
    for (const handle of this.#handles) handle.unref()
    ToolShell.#idle.push(this)
  }

  get #handles(): readonly { ref(): void; unref(): void }[] {
    const { stdin, stdout, stderr } = this.#child
    return [this.#child, stdin as Socket, stdout as Socket, stderr as Socket]
  }
}
