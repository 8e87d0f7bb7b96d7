import { spawn, type ChildProcess } from 'node:child_process'
import { closeSync, openSync } from 'node:fs'
import { readFile, rm, writeFile } from 'node:fs/promises'
import { join } from 'node:path'
import { fileURLToPath } from 'node:url'
import { endProcess } from './end-process.ts'
import { eventually } from './eventually.ts'
import { testThreadsCount } from './network-threads.ts'

const START_MS_MAX = 90_000
/** The launchers in `threaded-cli` turn on network threads for every command that starts a node. */
const launchers = testThreadsCount === 0 ? '../../packages/cli/bin' : 'threaded-cli'

/**
 * CLI entry points: `sources` runs the TypeScript directly, `bundle` runs the bundle and rebuilds it if it is
 * stale.
 */
export const programs: Readonly<Record<'sources' | 'bundle', string>> = {
  sources: fileURLToPath(new URL(`${launchers}/samsa.mjs`, import.meta.url)),
  bundle: fileURLToPath(new URL(`${launchers}/start.mjs`, import.meta.url)),
}

export interface SamsaServerOptions {
  /** Directory for the server's `server.properties`, log file and ready file. */
  readonly folder: string
  /** How to run Samsa: from its sources, from its bundle, or through the launcher script of another release. */
  readonly program: keyof typeof programs | { readonly path: string }
  readonly properties: readonly string[]
  /** Extra arguments after `samsa broker start FILE`. */
  readonly words: readonly string[]
  /** Command-line options for Node.js itself. */
  readonly nodeFlags?: readonly string[] | undefined
}

/** Runs `samsa broker start FILE` in a child process. */
export class SamsaServer {
  readonly #child: ChildProcess

  private constructor(child: ChildProcess) {
    this.#child = child
  }

  /** Resolves once the node serves clients. */
  static async start(options: SamsaServerOptions): Promise<SamsaServer> {
    const { folder, program, properties, words } = options
    const [file, logFile, ready] = ['server.properties', 'samsa.log', 'ready.json'].map((name) =>
      join(folder, name),
    ) as [string, string, string]
    await writeFile(file, properties.join('\n'))
    await rm(ready, { force: true })
    const log = openSync(logFile, 'a')
    const launcher = typeof program === 'string' ? programs[program] : program.path
    const argv = [launcher, 'broker', 'start', '-c', file, '--ready-file', ready, ...words]
    const child = spawn(process.execPath, [...(options.nodeFlags ?? []), ...argv], {
      stdio: ['ignore', 'ignore', log],
    })
    closeSync(log)
    const isReady = async (): Promise<string | undefined> => {
      if (child.exitCode !== null) throw new Error('Samsa exited before it was ready')
      return readFile(ready, 'utf8').catch(() => undefined)
    }
    try {
      await eventually('Samsa is ready', isReady, START_MS_MAX)
    } catch (error) {
      child.kill('SIGKILL')
      const logText = await readFile(logFile, 'utf8')
      throw new Error(`${String(error)}\n${logText}`, { cause: error })
    }
    return new SamsaServer(child)
  }

  get pid(): number {
    return this.#child.pid!
  }

  stop(): Promise<number | null> {
    return endProcess(this.#child, 'SIGTERM')
  }

  async kill(): Promise<void> {
    await endProcess(this.#child, 'SIGKILL')
  }
}
