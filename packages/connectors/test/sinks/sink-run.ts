import { onTestFinished } from 'vitest'
import {
  type ConnectRecord,
  parseConfig,
  type Properties,
  type SinkPlugin,
  type SinkRecord,
} from '@samsa/connect/api'
import { builtInConnectors } from '../../src/index.ts'

export interface SinkRun {
  readonly rejected: readonly string[]
  readonly logs: readonly string[]
  isAtomic(): boolean | undefined
  /** Pass the same records again to retry, as the worker does. */
  write(records: readonly SinkRecord[]): Promise<void>
  /** The offset that the sink allows to commit for partition 0, when it has taken the records below `written`. */
  committable(written: number): Promise<number>
}

export function findSink(name: string): SinkPlugin {
  return builtInConnectors.find((plugin) => plugin.name === name) as SinkPlugin
}

/** Gives records consecutive offsets in the topic `t`. */
export function place(
  records: readonly Partial<ConnectRecord>[],
  firstOffset: number = 0,
): SinkRecord[] {
  return records.map((record, index) => ({
    topic: 't',
    value: null,
    ...record,
    origin: { topic: 't', partition: record.partition ?? 0, offset: firstOffset + index },
  }))
}

/** Runs a sink's task without Kafka for one test. Unlike `testSink`, it leaves offsets and retries to the test. */
export async function runSink(
  plugin: SinkPlugin,
  properties: Properties,
  partitionsCount: number = 1,
): Promise<SinkRun> {
  const { config, problems } = parseConfig(plugin.config, properties, plugin.unsupported)
  if (problems.length > 0) throw new Error(problems[0]!.message)
  const rejected: string[] = []
  const logs: string[] = []
  const task = await plugin.start({
    config,
    properties,
    connectorName: 'test',
    taskId: 0,
    signal: new AbortController().signal,
    logger: { log: (_level, message) => void logs.push(message) },
    progress: () => {},
    warn: (message) => void logs.push(message),
    reject: ({ origin }, error) => void rejected.push(`${origin.offset}: ${error.message}`),
  })
  const partitions = Array.from({ length: partitionsCount }, (_, partition) => ({
    topic: 't',
    partition,
  }))
  await task.open?.(partitions)
  onTestFinished(async () => {
    await task.close?.(partitions)
    await task.stop?.()
  })
  return {
    rejected,
    logs,
    isAtomic: () => task.isAtomic,
    write: async (records) => task.write(records),
    committable: async (offset) =>
      (await task.flush?.([{ topic: 't', partition: 0, offset }]))?.[0]?.offset ?? offset,
  }
}
