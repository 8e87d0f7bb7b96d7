import { spawn, spawnSync, type ChildProcess } from 'node:child_process'
import { mkdtemp, readFile, rm } from 'node:fs/promises'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { endProcess } from './end-process.ts'
import { eventually } from './eventually.ts'
import { programs } from './samsa-server.ts'

/** What `--ready-file` tells. */
export interface ReadyFile {
  readonly pid: number
  readonly nodeId: number
  readonly clusterId: string
  readonly listeners: Readonly<Record<string, string>>
  readonly dataDirs: readonly string[]
  readonly startupMs: number
}

export interface BrokerProcessOptions {
  /** `key=value` each. */
  readonly overrides?: readonly string[]
  /** A data folder to start on; a fresh temporary one by default. */
  readonly data?: string
  /** Where its temporary folder is made; the system's place for such by default. */
  readonly below?: string
  /** The sources as they are by default; the bundle is made anew where it is stale. */
  readonly program?: keyof typeof programs
  /** Descriptors that the process may have open (`ulimit -n`); the system's limit by default. */
  readonly descriptorsMax?: number
  /** Shell commands that mount what the process alone shall find; see `canMount`. */
  readonly mounts?: string
}

/** Runs a program with mounts of its own, whoever runs it. */
const OWN_MOUNTS: readonly string[] = ['unshare', '--user', '--map-root-user', '--mount']

/** Whether this machine lets a program have mounts of its own. */
export function canMount(): boolean {
  const [command = '', ...args] = OWN_MOUNTS
  return spawnSync(command, [...args, 'true']).status === 0
}

/**
 * `samsa dev` as a process of its own, on a free port and, unless told otherwise, a temporary data
 * folder that goes with it. `restart` keeps port and data, as an operator would.
 */
export class BrokerProcess {
  readonly data: string
  readonly #folder: string
  readonly #overrides: readonly string[]
  readonly #entry: string
  readonly #descriptorsMax: number | undefined
  /** For the next start. */
  mounts: string | undefined
  #child: ChildProcess | undefined
  #port: number
  #ready: ReadyFile | undefined
  #stderr: string

  private constructor(folder: string, options: BrokerProcessOptions) {
    this.#folder = folder
    this.data = options.data ?? join(folder, 'data')
    this.#overrides = options.overrides ?? []
    this.#entry = programs[options.program ?? 'bundle']
    this.#descriptorsMax = options.descriptorsMax
    this.mounts = options.mounts
    this.#port = 0
    this.#stderr = ''
  }

  static async start(options: BrokerProcessOptions = {}): Promise<BrokerProcess> {
    const folder = await mkdtemp(join(options.below ?? tmpdir(), 'samsa-broker-'))
    const broker = new BrokerProcess(folder, options)
    await broker.#start()
    return broker
  }

  get bootstrap(): string {
    return `127.0.0.1:${this.#port}`
  }

  get pid(): number {
    return this.#child?.pid ?? -1
  }

  get ready(): ReadyFile {
    if (this.#ready === undefined) throw new Error('the broker is not ready')
    return this.#ready
  }

  /** What it wrote to stderr so far. */
  get stderr(): string {
    return this.#stderr
  }

  /** SIGTERM, and the exit code. */
  async stop(): Promise<number | null> {
    return this.#end('SIGTERM')
  }

  async kill(): Promise<void> {
    await this.#end('SIGKILL')
  }

  /** Starts again after `stop` or `kill`, on the same port and data. */
  async startAgain(): Promise<void> {
    await this.#start()
  }

  async restart(): Promise<void> {
    await this.stop()
    await this.#start()
  }

  /** Ends it whatever its state, and leaves its data where they are, for somebody to look at. */
  async leave(): Promise<string> {
    await this.kill()
    return this.data
  }

  /** Ends it whatever its state, and removes its folder. */
  async dispose(): Promise<void> {
    await this.kill()
    await rm(this.#folder, { recursive: true, force: true })
  }

  async #start(): Promise<void> {
    const readyFile = join(this.#folder, 'ready.json')
    await rm(readyFile, { force: true })
    // Monitors are for who asks for them.
    // Auto-created topics behave as with `samsa broker start`, which the tests compare with Apache Kafka.
    const defaults = ['samsa.http.address=', 'samsa.auto.create.topics.wait.ms=0']
    const overrides = [...defaults, ...this.#overrides].flatMap((one) => ['-o', one])
    const words = [process.execPath, this.#entry, 'dev', '--port', String(this.#port)]
    words.push('--data', this.data, '--ready-file', readyFile, ...overrides)
    if (this.#descriptorsMax !== undefined) {
      words.unshift('sh', '-c', `ulimit -n ${this.#descriptorsMax} && exec "$@"`, 'sh')
    }
    if (this.mounts !== undefined) {
      words.unshift(...OWN_MOUNTS, 'sh', '-ec', `${this.mounts}\nexec "$@"`, 'sh')
    }
    const [command = '', ...rest] = words
    const child = spawn(command, rest, { stdio: ['ignore', 'ignore', 'pipe'] })
    this.#child = child
    child.stderr.setEncoding('utf8').on('data', (text: string) => (this.#stderr += text))
    this.#ready = await eventually(`samsa dev becomes ready; stderr: ${this.#stderr}`, async () => {
      if (child.exitCode !== null) throw new Error(`samsa dev exited: ${this.#stderr}`)
      const text = await readFile(readyFile, 'utf8').catch(() => undefined)
      return text === undefined ? undefined : (JSON.parse(text) as ReadyFile)
    })
    this.#port = Number(this.#ready.listeners['PLAINTEXT']?.split(':').at(-1))
  }

  async #end(signal: 'SIGTERM' | 'SIGKILL'): Promise<number | null> {
    return this.#child === undefined ? null : endProcess(this.#child, signal)
  }
}
