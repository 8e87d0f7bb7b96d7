import { execFile, spawn } from 'node:child_process'
import { once } from 'node:events'
import { join } from 'node:path'
import { promisify } from 'node:util'
import { ServerClasses } from './server-classes.ts'

const run = promisify(execFile)
const TOOL_MS_MAX = 90_000

/** One invocation of an Apache Kafka command-line tool, independent of the broker it runs against. */
export interface ToolStep {
  readonly tool: string
  /**
   * The tool's arguments. `BOOTSTRAP` is replaced with the broker's address, and `FOLDER` with the directory for
   * the tool's files.
   */
  readonly arguments: readonly string[]
  readonly stdin?: string
  /** True if the output order is arbitrary: that of a Java hash map, or of arrival. */
  readonly isUnordered?: boolean
}

export interface ToolOutcome {
  readonly exitCode: number
  readonly output: string
}

/** Runs an Apache Kafka command-line tool. Rejects if `signal` aborts it, but not if the tool fails. */
export async function runTool(
  kit: string,
  step: ToolStep,
  side: { readonly bootstrap: string; readonly directory: string },
  signal?: AbortSignal,
): Promise<ToolOutcome> {
  const argv = step.arguments.map((argument) =>
    argument.replaceAll('BOOTSTRAP', side.bootstrap).replaceAll('FOLDER', side.directory),
  )
  const child = spawn(join(kit, 'kafka'), ['tool', step.tool, ...argv], {
    stdio: ['pipe', 'pipe', 'pipe'],
    ...(signal === undefined ? {} : { signal }),
  })
  const output: string[] = []
  child.stdout.setEncoding('utf8').on('data', (text: string) => output.push(text))
  child.stderr.setEncoding('utf8').on('data', (text: string) => output.push(text))
  child.stdin.on('error', () => {})
  child.stdin.end(step.stdin ?? '')
  const timer = setTimeout(() => child.kill('SIGKILL'), TOOL_MS_MAX)
  const closed = once(child, 'close').finally(() => clearTimeout(timer))
  const [exitCode] = (await closed) as [number | null]
  return { exitCode: exitCode ?? -1, output: output.join('') }
}

/** Runs a tool that never exits until its output matches `pattern`, and returns the match. */
export async function untilToolPrints(
  kit: string,
  { tool, arguments: argv }: ToolStep,
  pattern: RegExp,
): Promise<string> {
  const child = spawn(join(kit, 'kafka'), ['tool', tool, ...argv], {
    stdio: ['ignore', 'pipe', 'ignore'],
  })
  const closed = once(child, 'close')
  const timer = setTimeout(() => child.kill('SIGKILL'), TOOL_MS_MAX)
  let output = ''
  for await (const text of child.stdout.setEncoding('utf8')) {
    output += String(text)
    if (pattern.test(output)) break
  }
  child.kill('SIGKILL')
  await closed.finally(() => clearTimeout(timer))
  const found = pattern.exec(output)
  if (found === null) throw new Error(`${tool} did not print ${pattern.source}: ${output}`)
  return found[0]
}

interface KitContext {
  readonly kit: string
  readonly directory: string
  readonly classes: ServerClasses
}

/** A single-node Apache Kafka cluster, started and stopped by the SAMSA_PEERS_KIT script. */
export class ApacheKafka {
  readonly bootstrap: string
  /** Address of the controller listener. */
  readonly controller: string
  readonly #kit: string
  readonly #folder: string
  readonly #classes: ServerClasses

  private constructor(
    { kit, directory, classes }: KitContext,
    { bootstrap, controller }: { readonly bootstrap: string; readonly controller: string },
  ) {
    this.bootstrap = bootstrap
    this.controller = controller
    this.#kit = kit
    this.#folder = directory
    this.#classes = classes
  }

  static async start(
    kit: string,
    directory: string,
    basePort: number,
    config: readonly string[],
  ): Promise<ApacheKafka> {
    const classes = await ServerClasses.of(kit)
    const { stdout } = await run(
      join(kit, 'kafka'),
      [
        'server',
        'start',
        '--dir',
        directory,
        '--base-port',
        String(basePort),
        '--heap',
        '512m',
        // Clear the min.insync.replicas value that the SAMSA_PEERS_KIT script sets by default.
        '--config',
        'min.insync.replicas=',
      ].concat(config.flatMap((entry) => ['--config', entry])),
      {
        timeout: 120_000,
        env: {
          ...process.env,
          KIT_LOG_LEVEL: 'WARN',
          KAFKA_JVM_PERFORMANCE_OPTS: classes.serverOptions.join(' '),
        },
      },
    )
    const { bootstrap, nodes } = JSON.parse(stdout.trim().split('\n').at(-1) ?? '') as {
      bootstrap: string
      nodes: readonly { controller: string }[]
    }
    const controller = nodes[0]?.controller ?? ''
    return new ApacheKafka({ kit, directory, classes }, { bootstrap, controller })
  }

  /**
   * Stops the Apache Kafka server and deletes its data. A graceful stop is needed only to write the JVM's class
   * data sharing archive.
   */
  async stop(): Promise<void> {
    const verb = this.#classes.isBeingCreated ? 'stop' : 'kill'
    await run(join(this.#kit, 'kafka'), ['server', verb, '--dir', this.#folder, '--remove'], {
      timeout: 60_000,
    })
    await this.#classes.keep(true)
  }
}

/** Masks the parts of a tool's output that always differ between two brokers: IDs, times, ports and hosts. */
export function maskOutput(step: ToolStep, output: string): string {
  const lines = maskedLines(output)
  return (step.isUnordered === true ? lines.sort() : lines).join('\n').trim()
}

function maskedLines(output: string): string[] {
  return output
    .replace(/TopicId: \S+/g, 'TopicId: ID')
    .replace(/(localhost|127\.0\.0\.1):\d+/g, 'HOST:PORT')
    .replace(/(id: )\d+( rack: \S+ isFenced: \S+)/g, '$1N$2')
    .replace(/\b(CreateTime|LogAppendTime):\d+/g, '$1:TIME')
    .replace(/(console-consumer|consumer)-[\w-]{20,}\S*/g, 'CONSUMER')
    .replace(/\/127\.0\.0\.1/g, '/HOST')
    .replace(/\d{4}-\d\d-\d\d[ T]\d\d:\d\d:\d\d\S*/g, 'TIME')
    .replace(/[ \t]+/g, ' ')
    .split('\n')
    .map((line) => line.trimEnd())
    .filter((line) => !isNoise(line))
}

/** Whether a line is a JVM message or one of the tool's log lines. */
function isNoise(line: string): boolean {
  return /^(OpenJDK|SLF4J|WARNING: |\[TIME|TIME\S* (WARN|INFO|ERROR)|\[?20\d\d-)/.test(line)
}
