import { type ChildProcess, spawn } from 'node:child_process'
import { once } from 'node:events'
import { existsSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { loneNodeConfig } from '@samsa/broker'
import { formatStorage } from '@samsa/broker/server'
import { freePortPair } from '@samsa/test/free-ports'
import { apacheRelease } from '../compare/apache-release.ts'
import { type SamsaProgram, samsaProgram } from '../compare/samsa-program.ts'
import { residentMegabytesOf } from '../saturate/process-stats.ts'
import { waitUntilServing } from './served-topic.ts'

export type BrokerName = 'samsa' | 'apache'

const memoryWatch = new URL('memory-watch.ts', import.meta.url).href
const POLL_MS = 20
const STOP_MS_MAX = 120_000

/** A formatted data directory and its node's client port. */
export interface DataDirectory {
  readonly path: string
  readonly port: number
}

/** Creates and formats a data directory in `folder`. */
export async function formatDirectory(folder: string): Promise<DataDirectory> {
  const path = mkdtempSync(join(folder, 'data-'))
  await formatStorage({ config: loneNodeConfig({ logDir: path }) })
  return { path, port: await freePortPair() }
}

/** Returns the server.properties text, which is the same for Samsa and Apache Kafka. */
function propertiesOf({ path, port }: DataDirectory): string {
  return [
    'process.roles=broker,controller',
    'node.id=1',
    `listeners=PLAINTEXT://127.0.0.1:${port},CONTROLLER://127.0.0.1:${port + 1}`,
    'controller.listener.names=CONTROLLER',
    `controller.quorum.bootstrap.servers=127.0.0.1:${port + 1}`,
    `log.dirs=${path}`,
    'offsets.topic.replication.factor=1',
    // With the default timeout, Apache Kafka's controller would wait nine seconds for the killed broker's session
    // to expire.
    'broker.session.timeout.ms=1000',
    'broker.heartbeat.interval.ms=200',
  ].join('\n')
}

/** Matches the log line in which Apache Kafka or Samsa reports its log loading time. */
const LOADED = /Loaded \d+ logs in (\d+)ms|"tookMs":(\d+)[^\n]*"msg":"logs loaded"/

/** A broker process that has started on a data directory and has all partitions online. */
export class StartedBroker {
  /** Time from process start until every partition responded to ListOffsets. */
  readonly startMs: number
  /** The part of the startup time spent loading logs, according to the broker's log output. */
  readonly loadMs: number
  readonly #child: ChildProcess
  readonly #memoryFile: string

  private constructor(startMs: number, output: string, child: ChildProcess, memoryFile: string) {
    const [, theirs, ours] = LOADED.exec(output) ?? []
    this.startMs = startMs
    this.loadMs = Number(theirs ?? ours)
    this.#child = child
    this.#memoryFile = memoryFile
  }

  /**
   * Starts the broker and resolves once the given number of partitions of `topic` are online. `samsa` is the chosen
   * build with the hook for `heldMegabytes`, which takes time and memory itself. A given build runs without it.
   */
  static async start(
    broker: BrokerName | SamsaProgram,
    directory: DataDirectory,
    topic: string,
    partitions: number,
  ): Promise<StartedBroker> {
    const file = `${directory.path}.properties`
    const memoryFile = `${directory.path}.memory.json`
    writeFileSync(file, `${propertiesOf(directory)}\n`)
    const name = broker === 'apache' ? 'Apache Kafka' : 'Samsa'
    const [command, args] = await buildCommand(broker, file)
    const startMs = performance.now()
    const child = spawn(command, args, {
      // Use a new process group, so that the child's own child processes are killed with it.
      detached: true,
      stdio: ['ignore', 'pipe', 'pipe'],
      env: { ...process.env, SAMSA_MEMORY_FILE: memoryFile },
    })
    const end = (): void => endGroup(child, 'SIGKILL')
    process.once('exit', end)
    child.once('exit', () => process.removeListener('exit', end))
    let output = ''
    for (const stream of [child.stdout, child.stderr]) {
      stream.setEncoding('utf8').on('data', (text: string) => (output += text))
    }
    try {
      await waitUntilServing(directory.port, topic, partitions, () => child.exitCode === null)
    } catch (error) {
      throw new Error(`${name} failed to start. Its last output: ${output.slice(-2000)}`, {
        cause: error,
      })
    }
    return new StartedBroker(performance.now() - startMs, output, child, memoryFile)
  }

  get residentMegabytes(): number {
    return residentMegabytesOf(this.#child.pid!)
  }

  /**
   * Returns the broker's heap and buffer size in MB after a garbage collection. Works for Samsa, but not for Apache
   * Kafka.
   */
  async heldMegabytes(): Promise<number> {
    rmSync(this.#memoryFile, { force: true })
    this.#child.kill('SIGUSR2')
    while (!existsSync(this.#memoryFile)) {
      await new Promise((resolve) => setTimeout(resolve, POLL_MS))
    }
    const used = JSON.parse(readFileSync(this.#memoryFile, 'utf8')) as NodeJS.MemoryUsage
    return (used.heapUsed + used.external) / 1e6
  }

  /** Sends SIGTERM and resolves when the broker has exited. Kills it after `STOP_MS_MAX`. */
  async stop(): Promise<void> {
    const timer = setTimeout(() => endGroup(this.#child, 'SIGKILL'), STOP_MS_MAX)
    await this.#end('SIGTERM')
    clearTimeout(timer)
  }

  kill(): Promise<void> {
    return this.#end('SIGKILL')
  }

  async #end(signal: NodeJS.Signals): Promise<void> {
    const exited = once(this.#child, 'exit')
    endGroup(this.#child, signal)
    await exited
  }
}

async function buildCommand(
  broker: BrokerName | SamsaProgram,
  file: string,
): Promise<readonly [string, readonly string[]]> {
  if (broker === 'apache')
    return (await apacheRelease()).tool('kafka-server-start', [file], { heap: ['-Xmx1g'] })
  const script =
    broker === 'samsa'
      ? ['--expose-gc', `--import=${memoryWatch}`, (await samsaProgram()).entry]
      : [broker.entry]
  return [process.execPath, [...script, 'broker', 'start', '-c', file]]
}

function endGroup({ pid }: ChildProcess, signal: NodeJS.Signals): void {
  try {
    process.kill(-pid!, signal)
  } catch {
    // The process group has already exited.
  }
}
