import { PlainClient } from '../../support/plain-client.ts'
import { appendInSequence, GROUP, type Story } from './directory-story.ts'
import { type LogView, viewLogs } from './log-views.ts'
import { resourceConfigs } from './resource-configs.ts'
import type { ToolShell } from './tool-shell.ts'

/** The test data as read from a running broker, either Samsa or Apache Kafka. */
export interface View {
  /** The output of `kafka-topics --describe`, including topic IDs and configs. */
  readonly topics: string
  /** The configs set for brokers, groups and client metrics. */
  readonly configs: readonly string[]
  /** The output of kafka-console-consumer, sorted. */
  readonly recordLines: readonly string[]
  /** The output of `kafka-consumer-groups --describe`. */
  readonly offsets: string
  readonly logs: Readonly<Record<string, LogView>>
  /** The responses to the idempotent producer's retry of its last batch and to its next two batches. */
  readonly sequence: readonly (readonly [errorCode: number, baseOffset: number])[]
}

export interface Place {
  readonly shell: ToolShell
  readonly folder: string
  readonly port: number
}

/** Inspects a running broker with Apache Kafka's tools and a client. `run` counts the inspections, from 0. */
export async function lookAt(place: Place, story: Story, turn: number): Promise<View> {
  const client = await PlainClient.open({ host: '127.0.0.1', port: place.port })
  try {
    await client.leading(story.sequence.topic, 0)
    const logs = await viewLogs(client, story.topics)
    return {
      logs,
      topics: await tool(place, 'kafka-topics', ['--describe', '--exclude-internal']),
      configs: await resourceConfigs(client),
      offsets: await tool(place, 'kafka-consumer-groups', ['--describe', '--group', GROUP]),
      recordLines: await recordLines(place, story.recordLines.length),
      sequence: await goOn(client, story, turn),
    }
  } finally {
    client.close()
  }
}

/** Resends the last batch of the previous run, if any, then writes two new batches. */
async function goOn(client: PlainClient, story: Story, turn: number): Promise<View['sequence']> {
  const answers = []
  for (const sequence of [2 * turn - 1, 2 * turn, 2 * turn + 1].filter((it) => it >= 0)) {
    answers.push(await appendInSequence(client, story.sequence, sequence))
  }
  return answers
}

async function recordLines(place: Place, count: number): Promise<readonly string[]> {
  const shown = ['key', 'headers', 'offset', 'partition'].flatMap((part) => [
    '--formatter-property',
    `print.${part}=true`,
  ])
  const which = ['--include', 'orders|codecs|trimmed', '--from-beginning']
  const end = ['--max-messages', String(count), '--timeout-ms', '30000']
  const output = await tool(place, 'kafka-console-consumer', [...which, ...end, ...shown])
  return output
    .split('\n')
    .filter((line) => line.startsWith('Partition:'))
    .toSorted()
}

async function tool(place: Place, name: string, argv: readonly string[]): Promise<string> {
  const step = { tool: name, arguments: ['--bootstrap-server', 'BOOTSTRAP', ...argv] }
  const side = { bootstrap: `127.0.0.1:${place.port}`, controller: '', folder: place.folder }
  const { exitCode, output } = await place.shell.run(step, side)
  if (exitCode !== 0) throw new Error(`${name} exited with code ${exitCode}: ${output}`)
  return output.trim()
}
