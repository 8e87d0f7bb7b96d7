import { PlainClient } from '../../support/plain-client.ts'
import { appendInSequence, GROUP, type DirectoryData } from './directory-data.ts'
import { type LogView, viewLogs } from './log-views.ts'
import { resourceConfigs } from './resource-configs.ts'
import type { ToolShell } from './tool-shell.ts'

/** The test data as read from a running broker, either Samsa or Apache Kafka. */
export interface DirectoryView {
  /** The output of `kafka-topics --describe`, including topic IDs and configs. */
  readonly topics: string
  /** The configs set for brokers, groups and client metrics. */
  readonly configs: readonly string[]
  /** The output of kafka-console-consumer, sorted. */
  readonly recordLines: readonly string[]
  /** The output of `kafka-consumer-groups --describe`. */
  readonly offsets: string
  readonly logs: Readonly<Record<string, LogView>>
  /** The responses to three batches from an idempotent producer: a resend of its last batch, then two new ones. */
  readonly sequence: readonly (readonly [errorCode: number, baseOffset: number])[]
}

export interface ViewTarget {
  readonly shell: ToolShell
  readonly directory: string
  readonly port: number
}

/**
 * Inspects a running broker with Apache Kafka's tools and a client. The last argument is the number of earlier
 * inspections of this data directory.
 */
export async function viewDirectory(
  target: ViewTarget,
  testData: DirectoryData,
  run: number,
): Promise<DirectoryView> {
  const client = await PlainClient.open({ host: '127.0.0.1', port: target.port })
  try {
    await client.waitForLeader(testData.sequence.topic, 0)
    const logs = await viewLogs(client, testData.topics)
    return {
      logs,
      topics: await tool(target, 'kafka-topics', ['--describe', '--exclude-internal']),
      configs: await resourceConfigs(client),
      offsets: await tool(target, 'kafka-consumer-groups', ['--describe', '--group', GROUP]),
      recordLines: await recordLines(target, testData.recordLines.length),
      sequence: await continueSequence(client, testData, run),
    }
  } finally {
    client.close()
  }
}

/**
 * Continues an idempotent producer's sequence: resends the batch that the previous call wrote last, if any, then
 * writes two new batches.
 */
async function continueSequence(
  client: PlainClient,
  testData: DirectoryData,
  run: number,
): Promise<DirectoryView['sequence']> {
  const responses = []
  for (const sequence of [2 * run - 1, 2 * run, 2 * run + 1].filter((it) => it >= 0)) {
    responses.push(await appendInSequence(client, testData.sequence, sequence))
  }
  return responses
}

async function recordLines(target: ViewTarget, count: number): Promise<readonly string[]> {
  const shown = ['key', 'headers', 'offset', 'partition'].flatMap((part) => [
    '--formatter-property',
    `print.${part}=true`,
  ])
  const which = ['--include', 'orders|codecs|trimmed', '--from-beginning']
  const end = ['--max-messages', String(count), '--timeout-ms', '30000']
  const output = await tool(target, 'kafka-console-consumer', [...which, ...end, ...shown])
  return output
    .split('\n')
    .filter((line) => line.startsWith('Partition:'))
    .toSorted()
}

async function tool(target: ViewTarget, name: string, argv: readonly string[]): Promise<string> {
  const step = { tool: name, arguments: ['--bootstrap-server', 'BOOTSTRAP', ...argv] }
  const side = {
    bootstrap: `127.0.0.1:${target.port}`,
    controller: '',
    directory: target.directory,
  }
  const { exitCode, output } = await target.shell.run(step, side)
  if (exitCode !== 0) throw new Error(`${name} exited with code ${exitCode}: ${output}`)
  return output.trim()
}
