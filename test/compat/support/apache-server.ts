import { spawn, type ChildProcess } from 'node:child_process'
import { once } from 'node:events'
import { writeFile } from 'node:fs/promises'
import { join } from 'node:path'
import { fileURLToPath } from 'node:url'
import { installKafka, type KafkaRelease } from '../../peers/kafka.ts'
import { eventually } from '../../support/eventually.ts'
import { ServerClasses } from './server-classes.ts'

const START_MS_MAX = 90_000
const STOP_MS_MAX = 60_000
const logging = fileURLToPath(new URL('apache-server.log4j2.properties', import.meta.url))
/**
 * The log line that Apache Kafka writes when its startup is complete. Until then, partitions may still lose the
 * leaders they had before the restart.
 */
const STARTED = 'Kafka Server started'

/** Properties of a single combined node that listens for clients on `port` and for controllers on the next port. */
export function combinedNode(
  port: number,
  data: string,
  ...furtherListeners: readonly string[]
): readonly string[] {
  const listeners = [`PLAINTEXT://127.0.0.1:${port}`, `CONTROLLER://127.0.0.1:${port + 1}`]
  return [
    'process.roles=broker,controller',
    'node.id=1',
    `listeners=${[...listeners, ...furtherListeners].join(',')}`,
    'controller.listener.names=CONTROLLER',
    `controller.quorum.bootstrap.servers=127.0.0.1:${port + 1}`,
    `log.dirs=${data}`,
    'offsets.topic.replication.factor=1',
    'transaction.state.log.replication.factor=1',
    'transaction.state.log.min.isr=1',
    'group.initial.rebalance.delay.ms=0',
    // A killed broker can register again only after its old session expires, by default after 9 seconds.
    'broker.session.timeout.ms=1000',
    'broker.heartbeat.interval.ms=200',
  ]
}

/** An Apache Kafka process on an already formatted directory: `kafka-server-start FILE`. */
export class ApacheServer {
  readonly #child: ChildProcess
  readonly #classes: ServerClasses
  readonly #output: readonly string[]

  private constructor(child: ChildProcess, classes: ServerClasses, output: readonly string[]) {
    this.#child = child
    this.#classes = classes
    this.#output = output
  }

  /** Writes `properties` to a file in `directory`, starts the server and waits until it has started. */
  static async start(
    directory: string,
    properties: readonly string[],
    kafka?: KafkaRelease,
  ): Promise<ApacheServer> {
    const file = join(directory, 'server.properties')
    await writeFile(file, `${properties.join('\n')}\n`)
    const classes = await ServerClasses.find()
    const command = (kafka ?? (await installKafka())).tool('kafka-server-start', [file], {
      heap: ['-Xmx512M'],
      options: [...classes.serverOptions, `-Dlog4j2.configurationFile=file:${logging}`],
    })
    const child = spawn(...command, { stdio: ['ignore', 'pipe', 'pipe'] })
    const output: string[] = []
    child.stdout.setEncoding('utf8').on('data', (text: string) => output.push(text))
    child.stderr.setEncoding('utf8').on('data', (text: string) => output.push(text))
    const server = new ApacheServer(child, classes, output)
    try {
      const isStarted = (): true | undefined => {
        if (child.exitCode !== null) throw new Error('Apache Kafka exited during startup')
        return output.join('').includes(STARTED) || undefined
      }
      await eventually('Apache Kafka has started', isStarted, START_MS_MAX)
    } catch (error) {
      child.kill('SIGKILL')
      throw new Error(`${String(error)}\n${output.join('')}`, { cause: error })
    }
    return server
  }

  get pid(): number {
    return this.#child.pid!
  }

  /** The server's warnings and errors so far. */
  get log(): string {
    return this.#output.join('')
  }

  /** Sends SIGTERM and returns the exit code, which is 143 for a graceful JVM shutdown. */
  stop(): Promise<number | null> {
    return this.#end('SIGTERM')
  }

  async kill(): Promise<void> {
    await this.#end('SIGKILL')
  }

  async #end(signal: 'SIGTERM' | 'SIGKILL'): Promise<number | null> {
    const child = this.#child
    if (child.exitCode !== null || child.signalCode !== null) return child.exitCode
    const exited = once(child, 'exit')
    const timer = setTimeout(() => child.kill('SIGKILL'), STOP_MS_MAX)
    child.kill(signal)
    await exited
    clearTimeout(timer)
    await this.#classes.keep(child.exitCode !== null)
    return child.exitCode
  }
}
