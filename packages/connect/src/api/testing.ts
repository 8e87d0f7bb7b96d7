import { type ConfigKeys, parseConfig, type Properties } from './config.ts'
import { ConfigError } from './errors.ts'
import type {
  PluginContext,
  SinkPlugin,
  SourceContext,
  SourcePlugin,
  Transform,
  TransformPlugin,
} from './plugins.ts'
import type { ConnectRecord, OffsetFields, SinkRecord, SourceOffset } from './record.ts'

type Config = Parameters<TransformPlugin['create']>[0]['config']

export interface SourceTest {
  /**
   * Reads batches until they hold at least `count` records or the source ends. Each batch is acknowledged and its
   * offsets are stored before the next one is read.
   */
  take(count: number): Promise<readonly ConnectRecord[]>
  /** The stored offsets. Pass them to another `testSource` to test a restart. */
  offsets(): readonly SourceOffset[]
  stop(): Promise<void>
}

/** Runs one task of a source without Kafka. Throws `ConfigError` if the config is invalid. */
export function testSource(
  plugin: SourcePlugin,
  properties: Properties,
  offsets: readonly SourceOffset[] = [],
): SourceTest {
  const stored = new Map(offsets.map((each) => [idOf(each.partition), each]))
  const stopping = new AbortController()
  const source = plugin.read({
    ...createTaskContext(plugin, properties, stopping.signal),
    offsetOf: (partition) => Promise.resolve(stored.get(idOf(partition))?.offset ?? undefined),
    warn: () => {},
  })
  const batches = source[Symbol.asyncIterator]()
  let nextOffset = 0
  return {
    async take(count) {
      const records: ConnectRecord[] = []
      while (records.length < count) {
        const next = await batches.next()
        if (next.done === true) break
        const batch = next.value
        for (const record of batch.records) records.push(record)
        batch.onAcknowledged?.(
          batch.records.map(({ topic, partition = 0 }) => ({
            topic,
            partition,
            offset: nextOffset++,
          })),
        )
        for (const each of batch.offsets ?? []) stored.set(idOf(each.partition), each)
        await batch.onCommitted?.()
      }
      return records
    },
    offsets: () => [...stored.values()].filter(({ offset }) => offset !== null),
    async stop() {
      stopping.abort()
      await batches.return?.()
    },
  }
}

export interface SinkTest {
  /** Passes records to the sink under test with consecutive offsets, opening new partitions first, and flushes it. */
  write(records: readonly ConnectRecord[]): Promise<void>
  /** The records that the sink has passed to `reject`. */
  readonly rejected: readonly { readonly record: SinkRecord; readonly error: Error }[]
  stop(): Promise<void>
}

/** Starts one task of a sink without Kafka. Rejects with `ConfigError` if the config is invalid. */
export async function testSink(plugin: SinkPlugin, properties: Properties): Promise<SinkTest> {
  const stopping = new AbortController()
  const rejected: SinkTest['rejected'][number][] = []
  const task = await plugin.start({
    ...createTaskContext(plugin, properties, stopping.signal),
    reject: (record, error) => void rejected.push({ record, error }),
    warn: () => {},
  })
  const ends = new Map<string, SinkRecord['origin']>()
  const partitions = (): { topic: string; partition: number }[] =>
    [...ends.values()].map(({ topic, partition }) => ({ topic, partition }))
  return {
    rejected,
    async write(records) {
      const openCount = ends.size
      const placed = records.map((record) => {
        const { topic, partition = 0 } = record
        const offset = ends.get(`${topic}-${partition}`)?.offset ?? 0
        ends.set(`${topic}-${partition}`, { topic, partition, offset: offset + 1 })
        return { ...record, partition, origin: { topic, partition, offset } }
      })
      if (ends.size > openCount) await task.open?.(partitions().slice(openCount))
      await task.write(placed)
      await task.flush?.([...ends.values()])
    },
    async stop() {
      if (ends.size > 0) await task.close?.(partitions())
      stopping.abort()
      await task.stop?.()
    },
  }
}

/** Creates a transform from its config, without the `transforms.ALIAS.` prefix. Throws `ConfigError`. */
export function testTransform(plugin: TransformPlugin, properties: Properties = {}): Transform {
  return plugin.create(createContext(plugin, properties))
}

type Configurable = Pick<TransformPlugin, 'unsupported'> & { readonly config: ConfigKeys }

function createContext(plugin: Configurable, properties: Properties): PluginContext<Config> {
  const { config, problems } = parseConfig(plugin.config, properties, plugin.unsupported)
  const [problem] = problems
  if (problem !== undefined) throw new ConfigError(problem.key, problem.message)
  return { config, properties, logger: { log: () => {} } }
}

function createTaskContext(
  plugin: Configurable,
  properties: Properties,
  signal: AbortSignal,
): Omit<SourceContext<Config>, 'offsetOf' | 'warn'> {
  const connectorName = properties['name'] ?? 'test'
  const context = createContext(plugin, properties)
  return { ...context, connectorName, signal, taskId: 0, progress: () => {} }
}

function idOf(partition: OffsetFields): string {
  const names = Object.keys(partition).toSorted()
  return JSON.stringify(names.map((name) => [name, String(partition[name])]))
}
