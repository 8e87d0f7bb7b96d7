import { spawn } from 'node:child_process'
import { once } from 'node:events'
import { writeFileSync } from 'node:fs'
import { createInterface } from 'node:readline'
import { apacheRelease } from './apache-release.ts'
import { samsaProgram } from './samsa-program.ts'

const START_MS_MAX = 120_000

export type BrokerName = 'Samsa' | 'Apache Kafka'

/** Statistics of one log cleaner run, parsed from the broker's log output. */
export interface Cleaning {
  readonly partition: string
  readonly megabytes: number
  readonly seconds: number
}

/** A Samsa or Apache Kafka node on a formatted directory. Both get the same properties. */
export interface CleaningNode {
  readonly name: BrokerName
  readonly directory: string
  readonly port: number
  readonly overrides: readonly string[]
}

function propertiesOf({ directory, port, overrides }: CleaningNode): string {
  const properties = [
    'process.roles=broker,controller',
    'node.id=1',
    `listeners=PLAINTEXT://127.0.0.1:${port},CONTROLLER://127.0.0.1:${port + 1}`,
    'controller.listener.names=CONTROLLER',
    `controller.quorum.bootstrap.servers=127.0.0.1:${port + 1}`,
    `log.dirs=${directory}`,
    'offsets.topic.replication.factor=1',
    ...overrides,
  ]
  return `${properties.join('\n')}\n`
}

/**
 * Runs a node until the callback completes, and passes the node's log lines to the callback. Fails if the node
 * exits first.
 */
export async function withNode<Result>(
  node: CleaningNode,
  use: (lines: AsyncIterable<string>) => Promise<Result>,
): Promise<Result> {
  const file = `${node.directory}.properties`
  writeFileSync(file, propertiesOf(node))
  const [program, ...args] =
    node.name === 'Samsa'
      ? [process.execPath, (await samsaProgram()).entry, 'broker', 'start', '-c', file, '--format']
      : (await apacheRelease()).tool('kafka-server-start', [file]).flat()
  const child = spawn(program!, args, {
    stdio: ['ignore', 'pipe', 'pipe'],
  })
  const killChild = (): void => void child.kill('SIGKILL')
  process.once('exit', killChild)
  // Samsa logs to stderr, and Apache Kafka to stdout.
  const [log, rest] =
    node.name === 'Samsa' ? [child.stderr, child.stdout] : [child.stdout, child.stderr]
  rest.resume()
  const timer = setTimeout(killChild, START_MS_MAX)
  try {
    return await use(linesOf(log, () => clearTimeout(timer)))
  } finally {
    clearTimeout(timer)
    log.resume()
    if (child.exitCode === null && child.signalCode === null) {
      const exited = once(child, 'exit')
      child.kill('SIGTERM')
      await exited
    }
    process.removeListener('exit', killChild)
  }
}

async function* linesOf(log: NodeJS.ReadableStream, onFirst: () => void): AsyncGenerator<string> {
  for await (const line of createInterface({ input: log })) {
    onFirst()
    yield line
  }
  throw new Error('the broker exited unexpectedly')
}

function parseSamsaCleaning(line: string): Cleaning {
  const { partition, tookMs, bytesRead } = JSON.parse(line) as {
    readonly partition: string
    readonly tookMs: number
    readonly bytesRead: number
  }
  return { partition, megabytes: bytesRead / 1_048_576, seconds: tookMs / 1000 }
}

/** Yields each log cleaner run as the broker logs it. */
export async function* parseCleanings(
  lines: AsyncIterable<string>,
): AsyncGenerator<Cleaning, never> {
  let partition = ''
  for await (const line of lines) {
    if (line.includes('"log cleaned"')) yield parseSamsaCleaning(line)
    // Apache Kafka's log cleaner logs the partition name and its statistics on separate lines.
    partition = /cleaned log (\S+) \(dirty section/.exec(line)?.[1] ?? partition
    const theirs = /([\d.,]+) MB of log processed in ([\d.,]+) seconds/.exec(line)
    if (theirs !== null) {
      const [megabytes, seconds] = theirs.slice(1).map((text) => Number(text.replaceAll(',', '')))
      yield { partition, megabytes: megabytes!, seconds: seconds! }
    }
  }
  throw new Error("the broker's log output ended unexpectedly")
}

/** Waits for the next `count` log cleaner runs on partitions of `topic`. */
export async function waitForCleanings(
  lines: AsyncIterable<string>,
  topic: string,
  count: number,
): Promise<readonly Cleaning[]> {
  const found: Cleaning[] = []
  for await (const cleaning of parseCleanings(lines)) {
    if (cleaning.partition.startsWith(`${topic}-`)) found.push(cleaning)
    if (found.length === count) break
  }
  return found
}
