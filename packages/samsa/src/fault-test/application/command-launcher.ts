import { type ChildProcess, spawn } from 'node:child_process'
import { once } from 'node:events'
import { createInterface } from 'node:readline'
import { stripVTControlCharacters } from 'node:util'
import { notRun } from '../finding.ts'
import type { Instance, LaunchContext, Launcher } from './launcher.ts'
import { HAS_PROCESS_GROUPS, killWhenOrphaned, signalGroup } from './process-group.ts'

/** How long a process has after SIGTERM, as in `docker stop`. */
const STOP_MS_MAX = 10_000
const OUTPUT_LINES = 15
const LINE_LENGTH_MAX = 300

export interface CommandOptions {
  readonly command: readonly string[]
  readonly environment: Readonly<Record<string, string | undefined>>
  /** Receives each line that the command prints. */
  readonly onLine: (line: string) => void
  readonly formatRepeat: Launcher['formatRepeat']
}

export function createCommandLauncher(options: CommandOptions): Launcher {
  return {
    startsProcesses: true,
    formatRepeat: options.formatRepeat,
    async start(context) {
      const [program, ...args] = options.command
      const child = spawn(program!, args, {
        env: {
          ...options.environment,
          KAFKA_BOOTSTRAP_SERVERS: context.brokers.join(','),
          ...(context.registryUrl && { SCHEMA_REGISTRY_URL: context.registryUrl }),
          SAMSA_RUN: context.run,
          SAMSA_INSTANCE: String(context.instance),
        },
        stdio: ['ignore', 'pipe', 'pipe'],
        detached: HAS_PROCESS_GROUPS,
      })
      await once(child, 'spawn').catch(({ code, message }: NodeJS.ErrnoException) => {
        const hint = program!.includes(' ') ? '. Remove the quotes around the command' : ''
        const reason = code === 'ENOENT' ? `no such program${hint}` : message
        throw notRun(`Cannot run ${program}: ${reason}.`)
      })
      return new ProcessInstance(child, context, options.onLine)
    },
  }
}

class ProcessInstance implements Instance {
  readonly #child: ChildProcess
  readonly #lines: string[] = []
  /** Resolves when the process has exited, and its descendants have closed the pipes that they inherited. */
  readonly #closed: Promise<unknown>
  readonly #killAtExit = (): void => signalGroup(this.#child, 'SIGKILL')
  readonly #endWatch: () => void
  #isEnding = false

  constructor(child: ChildProcess, { onExit }: LaunchContext, onLine: (line: string) => void) {
    this.#child = child
    this.#endWatch = killWhenOrphaned(child.pid!)
    this.#closed = once(child, 'close')
    process.on('exit', this.#killAtExit)
    for (const input of [child.stdout!, child.stderr!]) {
      createInterface({ input }).on('line', (printed) => {
        const line = stripVTControlCharacters(printed)
        if (this.#lines.push(line.slice(0, LINE_LENGTH_MAX)) > OUTPUT_LINES) this.#lines.shift()
        onLine(line)
      })
    }
    child.once('exit', (code, signal) => {
      if (this.#isEnding) return
      const text = `The command exited with ${signal ?? `code ${code}`}.`
      void this.kill().then(() => onExit({ outcome: 'application-failed', text }))
    })
  }

  get output(): string {
    return this.#lines.join('\n')
  }

  async stop(): Promise<void> {
    this.#isEnding = true
    signalGroup(this.#child, 'SIGTERM')
    await this.#waitForClose(STOP_MS_MAX)
    await this.kill()
  }

  async kill(): Promise<void> {
    this.#isEnding = true
    signalGroup(this.#child, 'SIGKILL')
    this.#endWatch()
    // A descendant that has left the process group may keep the pipes open.
    await this.#waitForClose(1000)
    this.#child.stdout!.destroy()
    this.#child.stderr!.destroy()
    process.off('exit', this.#killAtExit)
  }

  async #waitForClose(timeoutMs: number): Promise<void> {
    await Promise.race([this.#closed, once(AbortSignal.timeout(timeoutMs), 'abort')])
  }
}
