import { type ChildProcess, spawn } from 'node:child_process'
import { closeSync, existsSync, openSync } from 'node:fs'
import { mkdtemp, readFile, rm, writeFile } from 'node:fs/promises'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { endProcess } from '../../support/end-process.ts'
import { eventually } from '../../support/eventually.ts'
import { programs } from '../../support/samsa-server.ts'

type Properties = Readonly<Record<string, string>>

const START_MS_MAX = 180_000

/** Returns an `mm2.properties` for the flow A->B between single brokers, with short intervals. */
export function mirrorProperties(a: string, b: string, more: Properties = {}): Properties {
  const topics = [
    'config.storage',
    'offset.storage',
    'status.storage',
    'checkpoints.topic',
    'heartbeats.topic',
    'offset-syncs.topic',
  ]
  const duties = ['refresh.topics', 'refresh.groups', 'emit.checkpoints', 'sync.group.offsets']
  return {
    clusters: 'A,B',
    'A.bootstrap.servers': a,
    'B.bootstrap.servers': b,
    'A->B.enabled': 'true',
    'replication.factor': '1',
    ...Object.fromEntries(topics.map((topic) => [`${topic}.replication.factor`, '1'])),
    ...Object.fromEntries(duties.map((duty) => [`${duty}.interval.seconds`, '1'])),
    'sync.group.offsets.enabled': 'true',
    'offset.storage.partitions': '1',
    'status.storage.partitions': '1',
    'A.offset.flush.interval.ms': '1000',
    'B.offset.flush.interval.ms': '1000',
    ...more,
  }
}

/** `samsa mirror FILE` in a process of its own, with a health port. */
export class MirrorProcess {
  /** The path of the `mm2.properties`. */
  readonly file: string
  /** The URL of `/metrics`, `/livez` and `/readyz`. It changes with each start. */
  managementUrl = ''
  /** The URL of the internal REST server, if there is one. */
  restUrl: string | undefined
  readonly #folder: string
  readonly #args: readonly string[]
  #child: ChildProcess | undefined

  private constructor(folder: string, args: readonly string[]) {
    this.#folder = folder
    this.#args = args
    this.file = join(folder, 'mm2.properties')
  }

  /** Resolves once the process has accepted its file. The clusters need not be up. */
  static async start(properties: Properties, args: readonly string[] = []): Promise<MirrorProcess> {
    const mirror = new MirrorProcess(await mkdtemp(join(tmpdir(), 'samsa-mirror-')), args)
    try {
      await mirror.restart(properties)
      return mirror
    } catch (error) {
      await mirror.remove()
      throw error
    }
  }

  get pid(): number | undefined {
    return this.#child?.pid
  }

  /** Kills the mirror if it runs, and starts it, with a new file if `properties` are given. */
  async restart(properties?: Properties): Promise<void> {
    await this.kill()
    if (properties !== undefined) {
      const lines = Object.entries(properties).map(
        ([key, value]) => `${key}=${value.replaceAll('\\', '\\\\')}`,
      )
      await writeFile(this.file, lines.join('\n'))
    }
    const readyFile = join(this.#folder, 'ready.json')
    await rm(readyFile, { force: true })
    const log = openSync(join(this.#folder, 'mirror.log'), 'a')
    const argv = [
      programs.bundle,
      'mirror',
      this.file,
      '--ready-file',
      readyFile,
      '-o',
      'samsa.http.address=127.0.0.1:0',
      ...this.#args,
    ]
    const child = (this.#child = spawn(process.execPath, argv, { stdio: ['ignore', log, log] }))
    closeSync(log)
    const hasStarted = async () => {
      if (child.exitCode !== null) throw new Error(`the mirror exited:\n${await this.readLog()}`)
      return existsSync(readyFile) || undefined
    }
    await eventually('the mirror has started', hasStarted, START_MS_MAX)
    const { listeners } = JSON.parse(await readFile(readyFile, 'utf8')) as { listeners: Properties }
    this.managementUrl = `http://${listeners['management']}`
    this.restUrl = listeners['http'] && `http://${listeners['http']}`
  }

  /** Resolves once the workers of all enabled flows are in their groups. */
  async waitUntilReady(): Promise<void> {
    await eventually(
      'the mirror is ready',
      async () => (await fetch(`${this.managementUrl}/readyz`)).ok || undefined,
      START_MS_MAX,
    )
  }

  async readMetrics(): Promise<string> {
    return (await fetch(`${this.managementUrl}/metrics`)).text()
  }

  readLog(): Promise<string> {
    return readFile(join(this.#folder, 'mirror.log'), 'utf8')
  }

  /** SIGTERM stops the mirror cleanly. */
  async kill(signal: 'SIGKILL' | 'SIGTERM' = 'SIGKILL'): Promise<void> {
    if (this.#child !== undefined) await endProcess(this.#child, signal)
  }

  async remove(): Promise<void> {
    await this.kill()
    await rm(this.#folder, { recursive: true, force: true })
  }

  [Symbol.asyncDispose](): Promise<void> {
    return this.remove()
  }
}
